import { expect, it } from 'vitest';
import { chaosChat, chatProgram, lateCrash, oneSender, outcomeOf, runChat } from '../../support/fixture-chat.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** A chat, and a supervised job that talks to nobody. The first process of the job executes `ending`. */
function runWithJob(ending: string, afterMs: number, faults: readonly object[]) {
  const code = `const fs = require('fs');
    const listen = () => require('net').createServer().listen(1);
    if (fs.existsSync('started')) listen();
    else {
      fs.writeFileSync('started', '');
      setTimeout(listen, 100);
      setTimeout(() => { ${ending} }, ${afterMs});
    }`;
  const programs = {
    job: { run: `${temporaryFolder({ 'job.cjs': code })}/job.cjs`, restart: '100ms', ready: 1 },
    server: chatProgram('server', 'plain'),
    client: { ...chatProgram('client', 'plain'), role: 'client', count: 2 },
  };
  const workload = { broadcasts: 4, every: '1s' };
  return runChat('', { programs, faults, workload, heal: { within: '1s' } });
}

const pauseOf = (node: string) => [{ at: '100ms', pause: node, for: '10ms' }];
const finding = /^job crashes with/;

it.each([
  ['without a fault', 'process.exit(1)', 500, [], finding],
  ['after a fault elsewhere', 'process.exit(1)', 500, pauseOf('server'), finding],
  ['long after a fault', 'process.exit(1)', 2000, pauseOf('job'), finding],
  ['by SIGSEGV after a fault', 'process.kill(process.pid, "SIGSEGV")', 500, pauseOf('job'), finding],
  ['by SIGABRT after a fault', 'process.abort()', 500, pauseOf('job'), /^passed$/],
  ['before the workload', 'throw new Error("too early")', 10, [], /^passed$/],
])('judges and counts an exit %s', (_, ending, afterMs, faults, outcome) => {
  const run = runWithJob(ending, afterMs, faults);
  expect(outcomeOf(run)).toMatch(outcome);
  expect(run.crashes).toMatchObject([{ program: 'job' }]);
});

it.each([
  ['process.exit(1)', /^passed$/, 0],
  ['throw new Error("closed twice")', /^passed$/, 0],
  ['process.abort()', finding, 1],
  ['process.kill(process.pid, "SIGSEGV")', finding, 1],
])('judges %s after the stop signal of a deploy', (ending, outcome, crashCount) => {
  const run = runWithJob(`process.on('SIGTERM', () => { ${ending} })`, 0, [{ at: '500ms', deploy: 'job' }]);
  expect(outcomeOf(run)).toMatch(outcome);
  expect(run.crashes).toHaveLength(crashCount);
  expect(run.warnings.join().includes('exited during its shutdown')).toBe(ending.startsWith('throw'));
});

it('lists a server that exits with code 0, and passes', () => {
  const { verdict, warnings } = runWithJob('process.exit(0)', 500, []);
  expect([verdict, warnings]).toEqual(['passed', ['job exited by itself with code 0, and was restarted']]);
});

/** Clients connect to `relay`, and that to `store`. The `fragile` program exits when one of its connections ends. */
function runChain(fragile: string, fault: object) {
  const folder = temporaryFolder({
    'node.cjs': `const net = require('net');
      const { HOSTNAME: name, NEXT, FRAGILE } = process.env;
      const watch = (socket) => socket.resume().on('error', () => {}).on('close', () => name === FRAGILE && process.exit(1));
      net.createServer(watch).listen(3000);
      if (NEXT) watch(net.connect(3000, NEXT));
      if (name === 'c1') {
        const { user } = require('tutti/user');
        user.on('broadcast', ({ room, text }) => [user.acknowledged(text), user.delivered(room, text)]);
      }`,
  });
  const program = (next: string) => ({
    run: `${folder}/node.cjs`,
    restart: '1s',
    env: { NEXT: next, FRAGILE: fragile },
    after: next ? [next] : [],
  });
  const programs = { store: program(''), relay: program('store'), client: { ...program('relay'), role: 'client' } };
  const workload = { broadcasts: 4, every: '1s' };
  const guarantees = { persisted: false };
  return runChat('', { programs, workload, guarantees, faults: [{ at: '100ms', ...fault }] });
}

it.each([
  ['relay', { crash: 'store', restart: '100ms' }, true],
  ['c1', { crash: 'relay', restart: '100ms' }, true],
  ['c1', { disconnect: 'c1', for: '100ms' }, true],
  ['store', { crash: 'relay', restart: '100ms' }, false],
  ['relay', { crash: 'c1', restart: '100ms' }, false],
  ['relay', { disconnect: 'c1', for: '100ms' }, false],
])('allows %s to exit after %o: %s', (fragile, fault, isAllowed) => {
  const run = runChain(fragile, fault);
  expect(run.crashes).toHaveLength(1);
  expect(run.findings.some(({ description }) => description.startsWith(`${fragile} crashes`))).toBe(!isAllowed);
});

it.each([['run'], ['explore', '--seeds', '1', '--workers', '1', '--no-shrink']])(
  '%s saves an allowed exit, and replay shows its block',
  async (command, ...options) => {
    const folder = chaosChat('throw-offline', {
      chaos: undefined,
      topology: { rooms: ['general'] },
      ...oneSender,
      ...lateCrash,
    });
    const { code, out } = await tuttiIn(folder, [command, 'chat.yaml', ...options]);
    expect(code).toBe(0);
    const replay = await tuttiIn(folder, ['replay', /replay (\S+)/.exec(out)![1]!, '--json']);
    const { answer, recorded, failures } = JSON.parse(replay.out);
    expect([answer, recorded.check]).toEqual(['occurs', 'exit-after-fault']);
    expect(JSON.stringify(failures[0]?.steps)).toMatch(/crashes.*lost the server/);
  },
);
