// The messages of all rooms in one file that survives a power loss. A disk error ends the process, and the supervisor
// starts another one.
import fs from 'node:fs';
import { crc32 } from 'node:zlib';

export const file = '/data/log';

/** Each is `{ room, text }`. The position of a message is its index plus one. */
export const messages = fs.existsSync(file) ? parse(fs.readFileSync(file, 'utf8')) : [];

// The cache may hold records that are not on the disk, and a power loss may have torn the last record.
fs.writeFileSync(`${file}.new`, messages.map(recordOf).join(''), { flush: true });
fs.renameSync(`${file}.new`, file);
fs.fsyncSync(fs.openSync('/data'));

/** Returns false for a retry. Otherwise the message is durable when the call returns. */
export function append(message) {
  if (messages.some(({ text }) => text === message.text)) return false;
  try {
    fs.appendFileSync(file, recordOf(message), { flush: true });
  } catch (error) {
    console.error(error.message);
    process.exit(1);
  }
  messages.push(message);
  return true;
}

export function recordOf(message) {
  const json = JSON.stringify(message);
  return `${crc32(json)} ${json}\n`;
}

function parse(content) {
  const intact = [];
  for (const line of content.split('\n')) {
    const json = line.slice(line.indexOf(' ') + 1);
    if (line !== `${crc32(json)} ${json}`) break;
    intact.push(JSON.parse(json));
  }
  return intact;
}
