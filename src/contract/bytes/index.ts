export { continueCrc32c, crc32c } from './checksum.ts';
export * as format from './format.ts';
export { endOfFrame, endOfValidFrame, frameOverheadBytes, readFrame, storedChecksum, writeFrame } from './frame.ts';
export { InMemoryFile } from './image.ts';
export { digest, messageIdOf, messageOf } from './message.ts';
export { ByteReader } from './reader.ts';
export { copyOf, newArena, newBytes } from './slab.ts';
export { ByteWriter } from './writer.ts';
