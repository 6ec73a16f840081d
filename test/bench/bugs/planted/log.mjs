// The messages of all rooms, in a file with a checksum for each.
import fs from 'node:fs';
import { promisify } from 'node:util';
import { crc32 } from 'node:zlib';

const variant = process.env.VARIANT;

export const messages = fs.existsSync('/data/log') ? parse(fs.readFileSync('/data/log', 'utf8')) : [];

// Each start rewrites the file: after a failed sync, the cache holds records that are not on the disk.
fs.rmSync('/data/new', { force: true });
fs.writeFileSync('/data/new', messages.map(recordOf).join(''), { flush: variant !== 'rename-unsynced' });
fs.renameSync('/data/new', '/data/log');
if (variant !== 'no-dir-fsync') fs.fsyncSync(fs.openSync(variant === 'wrong-dir-fsync' ? '/' : '/data'));

const fd = fs.openSync('/data/log', variant === 'ok-osync' ? 'as' : 'a');

/** Resolves when the message is durable. Calls must not overlap. */
export async function append(message) {
  await promisify(fs.appendFile)(fd, recordOf(message));
  try {
    if (variant !== 'no-fsync' && variant !== 'ok-osync') await promisify(fs.fsync)(fd);
  } catch (error) {
    if (variant !== 'fsync-error-ignored') throw error;
  }
}

function recordOf({ room, text }) {
  return `${JSON.stringify([crc32(room + text), room, text])}\n`;
}

/** Stops at the first damaged record. */
function parse(content) {
  const intact = [];
  try {
    for (const line of content.split('\n').filter(Boolean)) {
      const [checksum, room, text] = JSON.parse(line);
      if (checksum !== crc32(room + text)) break;
      intact.push({ room, text });
    }
  } catch (error) {
    if (variant === 'torn-tail') throw error;
  }
  return intact;
}
