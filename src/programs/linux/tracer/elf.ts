/** Reads the sections of a binary (elf(5)), and the bounds of its functions from its unwind tables. */
import { array, chars, encode, i64, struct, u16, u32 } from '../kernel/struct.ts';

/** Returns fewer bytes at the end of the file. */
export type ReadFile = (offset: number, length: number) => Buffer;

const header = struct({
  start: chars(40),
  sectionsOffset: i64,
  sizes: chars(12),
  sectionCount: u16,
  namesSection: u16,
});
const section = struct({
  name: u32,
  type: u32,
  flags: i64,
  address: i64,
  offset: i64,
  size: i64,
  link: u32,
  rest: chars(20),
});
const elf64Magic = '\x7fELF\x02';
const SHF_EXECINSTR = 4;

const programHeaders = struct({
  identification: chars(16),
  type: u16,
  machine: u16,
  version: u32,
  entry: i64,
  segmentsOffset: i64,
  sectionsOffset: i64,
  flags: u32,
  headerBytes: u16,
  segmentBytes: u16,
  segmentCount: u16,
  sections: chars(6),
  segment: struct({
    type: u32,
    flags: u32,
    offset: i64,
    address: i64,
    physical: i64,
    fileSize: i64,
    size: i64,
    align: i64,
  }),
});
const ET_EXEC = 2;
const PT_LOAD = 1;
const PF_R_X = 5;
const loadAddress = 0x400000;

/** A static binary that the kernel loads without any other file. Its only bytes are its headers, so it must not run. */
export function emptyProgram(machine: number): Buffer {
  return encode(programHeaders, {
    identification: `${elf64Magic}\x01\x01`,
    type: ET_EXEC,
    machine,
    version: 1,
    entry: loadAddress,
    segmentsOffset: header.size,
    headerBytes: header.size,
    segmentBytes: programHeaders.size - header.size,
    segmentCount: 1,
    segment: {
      type: PT_LOAD,
      flags: PF_R_X,
      address: loadAddress,
      fileSize: programHeaders.size,
      size: programHeaders.size,
    },
  });
}

export function sectionsOf(read: ReadFile) {
  if (read(0, elf64Magic.length).toString('latin1') !== elf64Magic) return [];
  const { sectionsOffset, sectionCount, namesSection } = header.decode(read(0, header.size));
  const table = array(section, sectionCount);
  const sections = table.decode(read(sectionsOffset, table.size));
  const { offset = 0, size = 0 } = sections[namesSection] ?? {};
  const names = read(offset, size).toString('latin1');
  return sections.map((entry) => ({ ...entry, name: names.slice(entry.name, names.indexOf('\0', entry.name)) }));
}

/**
 * The machine code of each function that has an unwind table, with its offset in the file. Other bytes of executable
 * sections may be data, such as the tables of OpenSSL. @throws RangeError if the file is damaged
 */
export function* functionsOf(read: ReadFile): Generator<{ offset: number; code: Buffer }> {
  const sections = sectionsOf(read);
  const frames = sections.find(({ name }) => name === '.eh_frame');
  if (frames === undefined) return;
  const texts = sections
    .filter(({ flags }) => flags & SHF_EXECINSTR)
    .map((text) => ({ ...text, bytes: read(text.offset, text.size) }));
  for (const [fromFrames, size] of frameRanges(read(frames.offset, frames.size))) {
    const start = frames.address + fromFrames;
    const text = texts.find(({ address, bytes }) => address <= start && start + size <= address + bytes.length);
    if (text === undefined) continue;
    const from = start - text.address;
    yield { offset: text.offset + from, code: text.bytes.subarray(from, from + size) };
  }
}

/** Linux Standard Base, "Exception Frames". Each range starts relative to the section. */
function* frameRanges(frames: Buffer): Generator<readonly [start: number, size: number]> {
  const usableCies = new Set<number>();
  for (let offset = 0, length = 0; offset < frames.length; offset += 4 + length) {
    length = frames.readUInt32LE(offset);
    if (length === 0) continue;
    const toCie = frames.readUInt32LE(offset + 4);
    if (toCie === 0 && hasRelativeAddresses(frames.subarray(offset + 8, offset + 4 + length))) usableCies.add(offset);
    if (usableCies.has(offset + 4 - toCie))
      yield [offset + 8 + frames.readInt32LE(offset + 8), frames.readUInt32LE(offset + 12)];
  }
}

const DW_EH_PE_pcrel_sdata4 = 0x1b;

/** Compilers use this encoding, except for code above 2 GB. It is the last byte of the augmentation data. */
function hasRelativeAddresses(cie: Buffer): boolean {
  const end = cie.indexOf(0);
  // Three numbers of one byte each lie between the augmentation string and the size of its data.
  const sizeAt = end + 4;
  return (
    /^zP?L?R$/.test(cie.toString('latin1', 1, end)) && cie[sizeAt + cie.readUInt8(sizeAt)] === DW_EH_PE_pcrel_sdata4
  );
}
