/**
 * A Node server with many listeners: the CPU time of `tutti run`, as a multiple of that of server and
 * listeners outside tutti. Then how time and memory for each listener grow with their number. Needs Linux's /proc.
 */
import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import WebSocket from 'ws';
import { median, type Row } from './table.ts';

const folder = 'test/support/fixtures/virtual-users';
const listeners = { few: 1_000, many: 10_000 };
const pairCount = 3;
/** As in the scenario. */
const messages = { count: 10, everyMs: 100 };
/** `USER_HZ` */
const ticksPerSecond = 100;

/** Prints the peak of the resident memory in kilobytes. */
const memoryProbe = 'data:text/javascript,process.on("exit",()=>console.error("peak",process.resourceUsage().maxRSS))';

interface Cost {
  readonly seconds: number;
  readonly megabytes: number;
}

export async function* virtualUserRows(): AsyncIterable<Row> {
  const pairs: { readonly outsideS: number; readonly inside: Cost }[] = [];
  while (pairs.length < pairCount) pairs.push({ outsideS: await runOutside(), inside: runInside(listeners.few) });
  const few = (key: keyof Cost) => median(pairs.map(({ inside }) => inside[key]));
  yield {
    figure: `a Node server with ${listeners.few} listeners`,
    value: median(pairs.map(({ inside, outsideS }) => inside.seconds / outsideS)),
    goal: 2.5,
    better: 'less',
    unit: '× outside tutti',
    detail: `${few('seconds').toFixed(1)} s; outside ${median(pairs.map(({ outsideS }) => outsideS)).toFixed(1)} s`,
  };
  const many = runInside(listeners.many);
  for (const key of ['seconds', 'megabytes'] as const) {
    yield {
      figure: `${key} for each delivery, with ${listeners.many} listeners`,
      value: many[key] / listeners.many / (few(key) / listeners.few),
      goal: 1.5,
      better: 'less',
      unit: `× with ${listeners.few}`,
      detail: `${many[key].toFixed(1)} against ${few(key).toFixed(1)} in all`,
    };
  }
}

/** The CPU time of the child processes that have ended: cutime and cstime of proc_pid_stat(5). */
function childrenSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)!.split(' ');
  return (Number(fields[13]) + Number(fields[14])) / ticksPerSecond;
}

function runInside(count: number): Cost {
  const startS = childrenSeconds();
  const command = ['run', `${folder}/tutti.yaml`, '--set', `programs.crowd.env.LISTENERS=${count}`, '--json'];
  const words = ['--import', memoryProbe, 'dist/cli/main.js', ...command];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`the run fails:\n${stdout}${stderr}`);
  // Each delivery to a listener is a segment and its acknowledgement.
  const events = Number(JSON.parse(stdout).scenarios[0].counters.events);
  if (!(events > 2 * count * messages.count)) throw new Error(`the listeners get too little:\n${stdout}`);
  return { seconds: childrenSeconds() - startS, megabytes: Number(/peak (\d+)\s*$/.exec(stderr)?.[1]) / 1_024 };
}

/** In seconds. This process sends the messages, so the sender costs nothing here. */
async function runOutside(): Promise<number> {
  const startS = childrenSeconds();
  const children: ChildProcessWithoutNullStreams[] = [];
  /** Returns a function that waits for the program's next line. */
  const start = (file: string, env: NodeJS.ProcessEnv) => {
    const child = spawn(process.execPath, [`${folder}/${file}`], { env });
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
    children.push(child);
    child.stderr.pipe(process.stderr);
    return async () => {
      const { done, value } = await lines.next();
      if (done) throw new Error(`${file} has ended`);
      return value;
    };
  };
  try {
    const url = `ws://localhost:${await start('relay.mjs', { PORT: '0' })()}`;
    const nextLine = start('listeners.mjs', {
      SERVER: url,
      LISTENERS: `${listeners.few}`,
      MESSAGES: `${messages.count}`,
    });
    await nextLine();
    await sendMessages(url);
    await nextLine();
  } finally {
    // The listeners end first, so they spend no time on the end of the server.
    for (const child of children.reverse()) if (child.kill('SIGKILL')) await once(child, 'exit');
  }
  return childrenSeconds() - startS;
}

async function sendMessages(url: string): Promise<void> {
  const socket = new WebSocket(url);
  await once(socket, 'open');
  for (let id = 1; id <= messages.count; id++) {
    socket.send(JSON.stringify({ type: 'say', room: 'general', id, text: `message ${id}` }));
    await sleep(messages.everyMs);
  }
  socket.close();
}
