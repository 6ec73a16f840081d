/** Reads the sections and symbols of a binary (elf(5)), and the bounds of its functions from its unwind tables. */
import { defined } from '../../../base/assert.ts';
import { array, chars, encode, i64, struct, u16, u32 } from '../kernel/struct.ts';

/** Returns fewer bytes at the end of the file. */
export type ReadFile = (offset: number, length: number) => Buffer;

const header = struct({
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
  sectionBytes: u16,
  sectionCount: u16,
  namesSection: u16,
});
const segment = struct({
  type: u32,
  flags: u32,
  offset: i64,
  address: i64,
  physical: i64,
  fileSize: i64,
  size: i64,
  align: i64,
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
const symbol = struct({ nameOffset: u32, attributes: u32, address: i64, size: i64 });

export const elfMagic = '\x7fELF';
const elf64Magic = `${elfMagic}\x02`;
export const SHF_EXECINSTR = 4;
const SHT_SYMTAB = 2;
const SHT_DYNSYM = 11;
const ET_EXEC = 2;
const PT_LOAD = 1;
const PF_R_X = 5;
const loadAddress = 0x400000;

/** A static binary that the kernel loads without any other file. Its only bytes are its headers, so it must not run. */
export function emptyProgram(machine: number): Buffer {
  const size = header.size + segment.size;
  return Buffer.concat([
    encode(header, {
      identification: `${elf64Magic}\x01\x01`,
      type: ET_EXEC,
      machine,
      version: 1,
      entry: loadAddress,
      segmentsOffset: header.size,
      headerBytes: header.size,
      segmentBytes: segment.size,
      segmentCount: 1,
    }),
    encode(segment, { type: PT_LOAD, flags: PF_R_X, address: loadAddress, fileSize: size, size }),
  ]);
}

export function sectionsOf(read: ReadFile) {
  if (read(0, elf64Magic.length).toString('latin1') !== elf64Magic) return [];
  const { sectionsOffset, sectionCount, namesSection } = header.decode(read(0, header.size));
  const table = array(section, sectionCount);
  const sections = table.decode(read(sectionsOffset, table.size));
  const { offset = 0, size = 0 } = sections[namesSection] ?? {};
  const names = read(offset, size);
  return sections.map((entry) => ({ ...entry, name: stringAt(names, entry.name) }));
}

interface ElfSymbol {
  readonly name: string;
  readonly address: number;
}

/**
 * A stripped binary has only its dynamic symbols. `isWanted` selects symbols before their names are decoded, because
 * Java's runtime has tens of thousands.
 */
export function* symbolsOf(read: ReadFile, isWanted = (_address: number, _size: number) => true): Generator<ElfSymbol> {
  const sections = sectionsOf(read);
  const table = sections.find(({ type }) => type === SHT_SYMTAB) ?? sections.find(({ type }) => type === SHT_DYNSYM);
  if (table === undefined) return;
  const strings = defined(sections[table.link], 'the string table');
  const names = read(strings.offset, strings.size);
  const entries = read(table.offset, table.size);
  for (let offset = 0; offset + symbol.size <= entries.length; offset += symbol.size) {
    const { nameOffset, address, size } = symbol.decode(entries, offset);
    if (isWanted(address, size)) yield { name: stringAt(names, nameOffset), address };
  }
}

function stringAt(table: Buffer, offset: number): string {
  return table.toString('utf8', offset, table.indexOf(0, offset));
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
