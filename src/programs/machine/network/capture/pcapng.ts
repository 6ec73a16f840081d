/** The blocks of a pcapng file (draft-ietf-opsawg-pcapng) with one interface, which carries IPv4 packets. */

const blockTypes = { sectionHeader: 0x0a0d0d0a, interface: 1, nameResolution: 4, enhancedPacket: 6 };
const byteOrderMagic = 0x1a2b3c4d;
const linkTypeRaw = 101;
const commentOption = 1;
const ipv4Record = 1;
const endOfList = new Uint8Array(4);

/** The blocks before the first packet. */
export function headerBlocks(hosts: readonly { readonly name: string; readonly address: Uint8Array }[]): Uint8Array {
  const version = u16s(1, 0);
  const unknownLength = u32s(0xffffffff, 0xffffffff);
  const noSnapLength = u32s(0);
  const records = hosts.map(({ name, address }) => tagged(ipv4Record, [address, Buffer.from(`${name}\0`)]));
  return Buffer.concat([
    block(blockTypes.sectionHeader, [u32s(byteOrderMagic), version, unknownLength]),
    block(blockTypes.interface, [u16s(linkTypeRaw, 0), noSnapLength]),
    block(blockTypes.nameResolution, [...records, endOfList]),
  ]);
}

/** The file gets only the first `capturedBytes` of the packet. */
export function packetBlock(atUs: number, packet: Uint8Array, capturedBytes: number, comment?: string): Uint8Array {
  const interfaceId = 0;
  const captured = packet.subarray(0, capturedBytes);
  const fields = u32s(interfaceId, Math.floor(atUs / 2 ** 32), atUs % 2 ** 32, captured.length, packet.length);
  const options = comment === undefined ? [] : [tagged(commentOption, [Buffer.from(comment)]), endOfList];
  return block(blockTypes.enhancedPacket, [fields, captured, paddingOf(captured), ...options]);
}

function block(type: number, parts: readonly Uint8Array[]): Uint8Array {
  const length = parts.reduce((total, part) => total + part.length, 12);
  return Buffer.concat([u32s(type, length), ...parts, u32s(length)]);
}

/** An option, or a record of names. */
function tagged(tag: number, parts: readonly Uint8Array[]): Uint8Array {
  const value = Buffer.concat(parts);
  return Buffer.concat([u16s(tag, value.length), value, paddingOf(value)]);
}

function paddingOf({ length }: Uint8Array): Uint8Array {
  return new Uint8Array(-length & 3);
}

/** A pcapng file has the byte order of the machine that writes it. */
function u16s(...values: readonly number[]): Uint8Array {
  return new Uint8Array(Uint16Array.from(values).buffer);
}

function u32s(...values: readonly number[]): Uint8Array {
  return new Uint8Array(Uint32Array.from(values).buffer);
}
