// Appends to the log with sonic-boom. A disk error ends the process, and the supervisor starts another one.
import { once } from 'node:events';
import { fsyncSync, openSync } from 'node:fs';
import { file, messages, recordOf } from '../shared/log.mjs';
import { serve } from '../shared/sse-server.mjs';

const { default: SonicBoom } = await import(process.env.VERSION);

const fd = openSync(file, 'a');
const writer = new SonicBoom({ fd });

async function append(message) {
  if (messages.some(({ text }) => text === message.text)) return;
  writer.write(recordOf(message));
  await once(writer, 'drain');
  fsyncSync(fd);
  messages.push(message);
}

serve({ messages, append });
