// POST /ROOM stores a question, and asks the model. GET /ROOM?after=N streams the room's events that follow event N.
// The events of an answer are `asked`, each `piece`, and `done`. After `failed`, its pieces begin again.
import { appendFileSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { call, jsonLines } from './lines.mjs';

// The log is written again: a power loss may have torn its last line, and a failed sync may have left it in memory.
const [lines] = readFileSync('log', { encoding: 'utf8', flag: 'a+' }).match(/^(\{[^\0\n]*\}\n)*/);
writeFileSync('log.new', lines, { flush: true });
renameSync('log.new', 'log');
fsyncSync(openSync('.', 'r'));
const log = lines.split('\n').flatMap((line) => (line ? JSON.parse(line) : []));
const listeners = new Map();

function send(listener, { question, ...event }) {
  listener.write(`${JSON.stringify(event)}\n`);
}

/** A client resumes by the number of an event, so no event leaves the server before it is durable. */
function publish(fields) {
  const event = { number: log.length + 1, ...fields };
  try {
    appendFileSync('log', `${JSON.stringify(event)}\n`, { flush: true });
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
  log.push(event);
  for (const [listener, room] of listeners) if (room === event.room) send(listener, event);
  return event;
}

async function streamAnswer({ room, number: answer, question }) {
  for (;;) {
    try {
      const options = { method: 'POST', signal: AbortSignal.timeout(10_000) };
      const pieces = jsonLines(await call('http://model:3000', options, question));
      for await (const piece of pieces) publish({ room, answer, type: 'piece', piece });
      return publish({ room, answer, type: 'done' });
    } catch {
      publish({ room, answer, type: 'failed' });
      await sleep(1000);
    }
  }
}

const finished = new Set(log.filter(({ type }) => type === 'done').map(({ answer }) => answer));
for (const asked of log.filter(({ type, number }) => type === 'asked' && !finished.has(number))) {
  publish({ room: asked.room, answer: asked.number, type: 'failed' });
  streamAnswer(asked);
}

createServer(async (request, response) => {
  const { pathname: room, searchParams } = new URL(request.url, 'http://server');
  const question = await readText(request).catch(() => undefined);
  if (question === undefined) return;
  if (request.method === 'POST') {
    const isRetry = log.some((event) => event.room === room && event.question === question);
    if (!isRetry) streamAnswer(publish({ room, type: 'asked', question }));
    return response.end();
  }
  const after = Number(searchParams.get('after'));
  const first = process.env.BUG === 'repeats-a-piece' ? after : after + 1;
  listeners.set(response, room);
  response.on('close', () => listeners.delete(response)).flushHeaders();
  for (const event of log) if (event.room === room && event.number >= first) send(response, event);
}).listen(3000);
