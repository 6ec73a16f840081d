// With `STANDBY`, a second store copies the messages of the first. The first watches it, and saves its own role: it
// leads a pair, or works alone. Left out: the promotion of the standby.
import { existsSync } from 'node:fs';
import { appendFile, readFile, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { follow } from './back-end.mjs';
import { connect } from './link.mjs';
import { replace } from './log.mjs';
import { has } from './mistake.mjs';

const standby = process.env.STANDBY;
const path = '/data/role';
const heartbeatMs = 750;

async function save({ epoch, role }) {
  if (!has('in-a-failover')) return (await replace(path, `${epoch} ${role}`)).close();
  await writeFile(path, `${epoch}`, { flush: true });
  await appendFile(path, ` ${role}`, { flush: true });
}

async function load() {
  const [, epoch, role] = (existsSync(path) ? await readFile(path, 'utf8') : '0 paired').match(/^(\d+) (\w+)$/);
  return { epoch: Number(epoch), role };
}

async function watch(state) {
  let link = connect(standby);
  for (;;) {
    await sleep(heartbeatMs);
    if (link.socket.destroyed) link = connect(standby);
    const role = await link.ask({ type: 'ping' }, heartbeatMs).then(
      () => 'paired',
      () => 'alone',
    );
    if (role === state.role) continue;
    state = { epoch: state.epoch + 1, role };
    await save(state);
  }
}

export async function replicate(lastPosition, append) {
  if (hostname() === standby) follow(lastPosition, append);
  else if (standby !== undefined) watch(await load());
}
