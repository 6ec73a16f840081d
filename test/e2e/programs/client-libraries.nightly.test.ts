import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { outcomeOf } from '../../support/fixture-chat.ts';
import { craftedImage, isolateImages, tarOf } from '../../support/images.ts';
import { inRotation } from '../../support/rotation.ts';
import { simulateChanged, withFaultsInStartup } from '../../support/simulate-case.ts';

const languages = [
  { name: 'Node', binaries: [], command: { run: './client.mjs' } },
  { name: 'Python', binaries: ['python3'], command: { exec: 'python3 -S client.py' } },
  { name: 'Go', binaries: ['go'], command: { exec: './main' } },
];

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'tutti-'));
  cpSync('test/support/fixtures/clients', folder, { recursive: true });
  cpSync('src/clients/user/tutti.go', join(folder, 'tutti/tutti.go'));
  writeFileSync(join(folder, 'go.mod'), 'module client\ngo 1.27\n');
  writeFileSync(join(folder, 'package.json'), '{}');
});

afterAll(() => rmSync(folder, { recursive: true }));

const clientOf = (command: object, traits: string) => ({
  ...command,
  role: 'client',
  after: ['server'],
  env: { TRAITS: traits },
});

function scenarioFile(command: object, traits: string, keys: object = {}, clients?: object): string {
  const scenario = {
    programs: {
      server: { run: './server.mjs', env: { TRAITS: traits } },
      ...(clients ?? { client: { ...clientOf(command, traits), count: 2 } }),
    },
    topology: { rooms: ['general'] },
    workload: { broadcasts: 10, every: '50ms', senders: ['c1'] },
    heal: { within: '8s' },
    ...keys,
  };
  writeFileSync(join(folder, 'tutti.yaml'), JSON.stringify(scenario));
  return join(folder, 'tutti.yaml');
}

const run = (...given: Parameters<typeof scenarioFile>) => simulate(scenarioFile(...given));

const offline = { at: '200ms', disconnect: 'c2', for: '600ms' };
const lateCrash = { at: '2s', crash: 'server', restart: '100ms' };

const burst = (broadcasts: number) => ({ workload: { broadcasts, every: '1us', senders: ['c1'] } });

/** All are requested at once, between messages. The server rejects the second edit. */
const changes = {
  workload: { broadcasts: 0 },
  operations: [
    { broadcast: 'general', name: 'one' },
    { broadcast: 'general', name: 'other' },
    { edit: 'one' },
    { broadcast: 'general' },
    { edit: 'one', text: 'rude' },
    { delete: 'other' },
  ].map((operation) => ({ at: '100ms', client: 'c1', ...operation })),
};

const removalAt = (at: string) => ({
  workload: { broadcasts: 8, every: '400ms', senders: ['c1'] },
  operations: [{ at, client: 'c1', kick: 'c2', room: 'general' }],
});

function suite(command: object): void {
  it('gives up a hung connect and a hung send, closes their connections, and does not retry', () => {
    const result = run(command, 'late-login late-answer');
    expect(outcomeOf(result)).toBe('passed');
    expect(result.outcomes.unknown).toBe(1);
    // The first login of the final reader hangs too.
    expect(Object.fromEntries(result.sometimes)).toEqual({ 'closed-late': 3, closed: 1 });
  });

  it('resumes after crashes and disconnects, follows joins and leaves, and serves the final read', () => {
    const result = run(command, 'retry rejects', {
      topology: { rooms: { general: {}, random: { members: ['c1'] }, third: { members: ['c1'] } } },
      workload: { broadcasts: 30, every: '100ms' },
      operations: [
        { at: '1s', client: 'c2', join: 'random' },
        { at: '1200ms', client: 'c2', leave: 'general' },
      ],
      faults: [offline, { at: '1600ms', crash: 'c2', restart: '100ms' }, lateCrash],
    });
    expect(outcomeOf(result)).toBe('passed');
    expect(result).toMatchObject({ persistence: 'tested', outcomes: { rejected: 1, unknown: 0 } });
  });

  it('runs many users in one process, through a disconnect of one, a storm, a hold and a crash of the process', () => {
    const result = run(
      command,
      'retry',
      {
        workload: { broadcasts: 10, every: '200ms', senders: ['c1', 'c9'] },
        faults: [
          { ...offline, disconnect: 'c8' },
          { at: '300ms', 'slow-handler': 'c1', for: '300ms' },
          { at: '1s', storm: 'client', for: '100ms' },
          { at: '1600ms', crash: 'c2', restart: '100ms' },
        ],
      },
      { client: { ...clientOf(command, 'retry'), count: 2, users: 6, devices: 2 } },
    );
    expect(outcomeOf(result)).toBe('passed');
    expect(result.faults.get('disconnect')).toBe(13);
    expect(result.deliveries).toBeGreaterThanOrEqual(12 * 10);
  });

  describe.each([
    ['alone', 'c1', { count: 2 }],
    ['as an instance, whose further users get another machine', 'c1', { count: 1, users: 3 }],
    ['as a further user, who gets a machine', 'c3', { count: 1, users: 3 }],
  ])('a client that disconnects %s', (_, name, size) => {
    /** The server acknowledges 60 ms after it has stored the message. */
    const runWith = (traits: string) => {
      const keys = {
        workload: { broadcasts: 2, every: '1s', senders: [name] },
        faults: [{ after: { synced: 'server' }, nth: 1, wait: '30ms', disconnect: name, for: '300ms' }],
      };
      return run(command, traits, keys, { client: { ...clientOf(command, traits), ...size } });
    };

    it('loses the acknowledgement that is under way', () => {
      expect(outcomeOf(runWith('retry no-dedupe'))).toBe('duplicated');
    });

    it('resets its own connection, and no other', () => {
      const result = runWith('counts-resets');
      expect(outcomeOf(result)).toBe('passed');
      expect(result.outcomes.unknown).toBe(1);
      expect(Object.fromEntries(result.sometimes)).toEqual({ reset: 1, closed: 1 });
    });
  });

  describe('messages above the guaranteed size', () => {
    const large = { at: '100ms', client: 'c1', broadcast: 'general', size: '2kB' };
    const keys = {
      workload: { 'guaranteed-size': '200B' },
      // The last ones wait in the outbox for seconds, while the client reconnects after each refusal.
      operations: [
        { ...large, count: 6 },
        { ...large, size: '20B' },
      ],
    };

    it.each(['', 'retry', 'retry pipeline'])('may be refused, and are not retried: %s', (traits) => {
      const result = run(command, `refuses-large ${traits}`, keys);
      expect(outcomeOf(result)).toBe('passed');
      expect(result.counts.exempted).toEqual([{ kind: 'lost', reason: 'refused', count: 6 }]);
    });

    it.each(['', 'retry'])('may take seconds on the link: %s', (traits) => {
      const network = { bandwidth: { rate: '8KiB/s', buffer: '1MiB' } };
      const slowLink = {
        ...keys,
        network,
        'at-least': { queued: 0 },
        operations: [
          { ...large, size: '20B' },
          { ...large, size: '10kB' },
          // The limit of the bandwidth ends with the last operation.
          { ...large, at: '5s', size: '20B' },
        ],
      };
      const result = run(command, `refuses-large ${traits}`, slowLink);
      expect(outcomeOf(result)).toBe('passed');
      expect(result.counts.exempted).toEqual([{ kind: 'lost', reason: 'refused', count: 1 }]);
    });

    it('must get their answer in time', () => {
      expect(outcomeOf(run(command, 'refuses-large slowly', keys))).toBe('send-failed');
    });

    it('must get their answer in time, also if they are retried', () => {
      const two = {
        ...keys,
        operations: [
          { ...large, size: '20B' },
          { ...large, count: 2 },
        ],
      };
      expect(outcomeOf(run(command, 'refuses-large slowly retry', two))).toBe('send-failed');
    });
  });

  it('leaves the outcome unknown if only a retry is rejected', () => {
    const result = run(command, 'retry rejects-retry callback');
    expect(outcomeOf(result)).toBe('passed');
    expect(result.outcomes).toMatchObject({ rejected: 0, unknown: 1 });
  });

  it.each([
    ['connected', 'passed'],
    ['subscribed', 'not-delivered'],
  ])('reports subscriptions, so a server without history and `to: %s` gives %s', (to, outcome) => {
    expect(outcomeOf(run(command, 'live', { guarantees: { to }, faults: [offline] }))).toBe(outcome);
  });

  it.each([
    ['retry late-answer no-dedupe', [], 'duplicated'],
    ['skips', [offline], 'not-delivered'],
  ])('does not hide the bug of a server with the traits %s', (traits, faults, kind) => {
    expect(run(command, traits, { faults }).findings[0]?.kind).toBe(kind);
  });

  // The server does not sync its directory, so a job is on its disk only in a long run.
  const missing = /^(lost|not-delivered)$/;

  it.each([
    ['queue', /^passed$/],
    ['queue no-requeue', missing],
  ])('acknowledges only the jobs that it has reported: %s gives %s', (traits, outcome) => {
    const keys = {
      guarantees: { to: 'one' },
      workload: { broadcasts: 16, every: '100ms', senders: ['producer'] },
      faults: [{ ...offline, disconnect: 'worker' }],
    };
    // A shared process stays online, so the socket of `receive` still gets a job.
    const worker = { ...clientOf(command, 'no-send'), count: 1, users: 2 };
    const clients = { producer: clientOf(command, 'no-receive'), worker };
    expect(outcomeOf(run(command, traits, keys, clients))).toMatch(outcome);
  });

  it.each([
    ['queue', /^passed$/],
    ['queue acks-by-timer', missing],
  ])('neither reports nor acknowledges a held job before a crash: %s gives %s', (traits, outcome) => {
    const keys = {
      guarantees: { to: 'one' },
      workload: { broadcasts: 4, every: '100ms', senders: ['producer'] },
      faults: [
        { at: '150ms', 'slow-handler': 'worker1', for: '5s' },
        { at: '2s', crash: 'worker1', restart: '100ms' },
      ],
    };
    const clients = { producer: clientOf(command, 'no-receive'), worker: clientOf(command, 'no-send') };
    const result = run(command, traits, keys, clients);
    expect(outcomeOf(result)).toMatch(outcome);
    expect(result.faults.get('held-message')).toBe(1);
  });

  it.each(['', 'callback no-await'])('reports held messages once and in order, across a disconnect: %s', (traits) => {
    const result = run(command, traits, { faults: [{ at: '100ms', 'slow-handler': 'c2', for: '2s' }, offline] });
    expect(outcomeOf(result)).toBe('passed');
    expect(result.faults.get('held-message')).toBeGreaterThan(0);
  });

  describe('a handler error', () => {
    const faults = [{ at: '200ms', 'handler-error': 'c2' }];

    it.each([
      ['library', { outcome: 'passed', tolerated: 1, logins: 1 }],
      ['library tries-again', { outcome: 'passed', tolerated: 0, logins: 1 }],
      ['library exits', { outcome: 'passed', tolerated: 0, logins: 2 }],
      ['library gives-up', { outcome: expect.stringContaining('stuck'), logins: 1 }],
      ['callback', { outcome: 'passed', tolerated: 0, logins: 2 }],
      ['callback sdk', { outcome: 'passed', tolerated: 0, logins: 2 }],
    ])('comes once, and reconnects only if it ends `receive` or the process: %s', (traits, expected) => {
      const result = run(command, `${traits} counts-logins`, { faults });
      const { tolerated } = result.counts.ledger;
      const logins = result.sometimes.get('login-c2');
      expect({ outcome: outcomeOf(result), tolerated, logins }).toMatchObject(expected);
      expect(result.faults.get('handler-error')).toBe(1);
    });

    it.each([
      ['library', ['c5']],
      ['library exits', []],
    ])('hits one virtual user: %s', (traits, receivers) => {
      const clients = { client: { ...clientOf(command, traits), count: 2, users: 6 } };
      const result = run(command, traits, { faults: [{ at: '200ms', 'handler-error': 'c5' }] }, clients);
      expect(outcomeOf(result)).toBe('passed');
      expect(result.faults.get('handler-error')).toBe(1);
      expect(result.counts.ledger.toleratedLosses.map(({ receiver }) => receiver)).toEqual(receivers);
    });

    // Go has no generators.
    it.each(['list', ...('exec' in command && command.exec === './main' ? [] : [''])])(
      'is an error in the scenario of a client without a callback: %s',
      (traits) => {
        expect(() => run(command, traits, { faults })).toThrow('handler-error needs a client that passes single');
      },
    );
  });

  it.each([
    ['list', 'passed'],
    ['list stays-pending', 'lost'],
  ])('reports lists with their pending entries and their start: %s gives %s', (traits, outcome) => {
    const faults = [{ at: '100ms', 'slow-handler': 'c2', for: '1s' }, offline];
    expect(outcomeOf(run(command, traits, { faults }))).toBe(outcome);
  });

  it('pipelines for longer than the time limit, and keeps the order', () => {
    const result = run(command, 'pipeline rejects', burst(30));
    expect(outcomeOf(result)).toBe('passed');
    expect(result.outcomes).toEqual({ acknowledged: 29, rejected: 1, unknown: 0 });
    expect(result.sometimes.has('ten-unanswered')).toBe(true);
  });

  it.each([
    ['retry late-answer', 'passed', 0],
    ['retry fails-once', 'passed', 0],
    ['retry rejects-retry', 'passed', 1],
    ['late-answer', 'passed', 8],
    ['retry parallel', 'out-of-order', 0],
  ])('reports the outcomes of a pipeline: %s gives %s with %i unknown', (traits, outcome, unknown) => {
    const result = run(command, `pipeline ${traits}`, burst(10));
    expect(outcomeOf(result)).toBe(outcome);
    expect(result.outcomes).toMatchObject({ rejected: 0, unknown });
  });

  it('doubles the delay between failed logins, with jitter, and resets it at a request of the user', () => {
    const keys = { workload: { broadcasts: 15, every: '100ms', senders: ['c1'] }, heal: { within: '20s' } };
    const delaysWith = (faults: object[]) => {
      const { sometimes } = run(command, 'closes retry', { ...keys, faults });
      const logins = [...sometimes.keys()].flatMap((name) => /^login-(\d+)-after-(\d+)ms$/.exec(name)?.[2] ?? []);
      return logins.map(Number);
    };
    const rungOf = (delayMs: number) => Math.floor(Math.log2(delayMs / 200));
    const delays = delaysWith([]);
    expect(delays.slice(0, 4).map(rungOf)).toEqual([1, 2, 3, 3]);
    const jitters = delays.map((delayMs) => delayMs / (200 * 2 ** rungOf(delayMs)));
    expect(Math.max(...jitters) - Math.min(...jitters)).toBeGreaterThan(0.1);
    const afterRequest = delaysWith([{ at: '8200ms', disconnect: 'c1', for: '10ms' }]).slice(3);
    expect(afterRequest.map(rungOf).join()).toContain('1,2');
  });

  it('takes the longest delay between logins from the client', () => {
    const keys = { workload: { broadcasts: 15, every: '100ms', senders: ['c1'] }, heal: { within: '20s' } };
    const names = [...run(command, 'closes retry patient', keys).sometimes.keys()];
    const delays = names.flatMap((name) => /^login-\d+-after-(\d+)ms$/.exec(name)?.[1] ?? []).map(Number);
    expect(Math.max(...delays)).toBeGreaterThan(3200);
    expect(Math.max(...delays)).toBeLessThan(6500);
    expect(() => run(command, 'hasty')).toThrow(/max_?reconnect_?delay.*at least (400|0\.4)/i);
  });

  describe('a rate limit', () => {
    it.each(['', 'sdk', 'pipeline'])('delays a send beyond its time limit, on the same connection: %s', (traits) => {
      const result = run(command, `limits counts-logins ${traits}`, burst(10));
      expect(outcomeOf(result)).toBe('passed');
      expect(result.outcomes).toEqual({ acknowledged: 10, rejected: 0, unknown: 0 });
      expect(Object.fromEntries(result.sometimes)).toMatchObject({ limited: 1, repeated: 1, 'login-c1': 1 });
    });

    it('keeps the waiting message through a disconnect', () => {
      const result = run(command, 'limits', { faults: [{ at: '1s', disconnect: 'c1', for: '100ms' }] });
      expect([outcomeOf(result), result.outcomes.acknowledged]).toEqual(['passed', 10]);
    });

    it('delays a change', () => {
      const result = run(command, 'changes limits', changes);
      expect(outcomeOf(result)).toBe('passed');
      expect(result.acknowledgedChanges).toEqual({ edit: 1, delete: 1, kick: 0 });
    });

    it('delays a login, and lets `receive` resume at its cursor on the same connection', () => {
      const result = run(command, 'limits-logins limits-receive counts-logins');
      expect(outcomeOf(result)).toBe('passed');
      expect(result.sometimes.get('login-c2')).toBe(2);
    });

    it('may refuse a size that the scenario does not state', () => {
      const large = { at: '100ms', client: 'c1', broadcast: 'general', size: '2kB' };
      const keys = { workload: { 'guaranteed-size': '200B' }, operations: [large, { ...large, size: '20B' }] };
      const result = run(command, 'limits-large', keys);
      expect(outcomeOf(result)).toBe('passed');
      expect(result.counts.exempted).toEqual([{ kind: 'lost', reason: 'refused', count: 1 }]);
    });

    it.each([
      ['', {}, 'stuck'],
      ['', { to: 'connected', delivery: 'at-most-once' }, 'stuck'],
      ['pipeline', {}, 'send-failed'],
      ['pipeline', { to: 'connected', delivery: 'at-most-once' }, 'send-failed'],
    ])('must end: %s %j gives %s', (traits, guarantees, kind) => {
      const { findings } = run(command, `limits-forever ${traits}`, { guarantees });
      expect(findings.map((finding) => finding.kind)).toContain(kind);
    });
  });

  it('runs one setup for all programs, virtual users, a restarted client and the fresh clients', () => {
    const clients = {
      early: { ...clientOf(command, ''), count: 1, users: 3 },
      one: clientOf(command, 'setup'),
      other: clientOf(command, 'setup'),
      waiting: { ...clientOf(command, ''), after: ['one'] },
    };
    const faults = [{ at: '200ms', crash: 'early1', restart: '100ms' }];
    const result = run(command, 'setup', { workload: { broadcasts: 4, senders: ['one1'] }, faults }, clients);
    expect(outcomeOf(result)).toBe('passed');
    expect(result.finalReads?.isHistoryUnchecked).toBe(false);
    expect(result.sometimes.get('registered')).toBe(1);
  });

  it('shows the error of a setup', () => {
    expect(() => run(command, 'setup full')).toThrow(
      /the setup of the program client failed: .*(closed|StopIteration)/,
    );
  });

  it.each([
    ['late-login very-late', 0],
    ['rejects-retry', 1],
  ])('neither times out nor logs in again for a client that reconnects by itself: %s', (traits, unknown) => {
    const result = run(command, `sdk counts-logins late-answer ${traits}`, {
      workload: { broadcasts: 5, every: '50ms', senders: ['c1'] },
    });
    expect(outcomeOf(result)).toBe('passed');
    expect(result.outcomes).toMatchObject({ acknowledged: 5 - unknown, unknown });
    expect(result.sometimes.get('login-c1')).toBe(1);
  });

  it.each([
    ['follows-again', 'passed'],
    ['', 'stuck'],
  ])('takes the machine of such a client offline, with all its users: %s gives %s', (traits, outcome) => {
    const worker = { ...clientOf(command, `sdk no-send ${traits}`), count: 1, users: 3 };
    const keys = {
      guarantees: { to: 'connected' },
      workload: { broadcasts: 12, every: '100ms', senders: ['producer'] },
      faults: [{ at: '200ms', storm: 'worker', for: '600ms' }],
    };
    const result = run(command, 'live counts-logins', keys, { producer: clientOf(command, 'no-receive'), worker });
    expect(result.stuck ? 'stuck' : outcomeOf(result)).toBe(outcome);
    expect(result.sometimes.get('login-worker2')).toBe(1);
  });

  it.each(['worker1', 'worker3'])('disconnects only %s of such users', (name) => {
    const worker = { ...clientOf(command, 'sdk no-send'), count: 1, users: 3 };
    const keys = {
      guarantees: { to: 'connected' },
      workload: { broadcasts: 12, every: '100ms', senders: ['producer'] },
      faults: [{ ...offline, disconnect: name }],
    };
    const result = run(command, 'live', keys, { producer: clientOf(command, 'no-receive'), worker });
    expect(result.stuck?.nodes).toEqual([name]);
  });

  it('makes changes in order, outside the pipeline, and reports their outcomes', () => {
    const result = run(command, 'changes pipeline', changes);
    expect(outcomeOf(result)).toBe('passed');
    expect(result.acknowledgedChanges).toEqual({ edit: 1, delete: 1, kick: 0 });
  });

  it('never retries a change', () => {
    const result = run(command, 'changes retry fails-delete', changes);
    expect(result.sometimes.get('change')).toBe(3);
    expect(result.acknowledgedChanges.delete).toBe(0);
  });

  it('reports the state', () => {
    expect(outcomeOf(run(command, 'changes own-state', changes))).toBe('diverged');
  });

  it.each([
    ['', 'passed'],
    ['leaks', 'unexpected'],
  ])('keeps the connection of a removed member: %s gives %s', (traits, outcome) => {
    const result = run(command, `changes counts-logins ${traits}`, removalAt('500ms'));
    expect(outcomeOf(result)).toBe(outcome);
    expect(result.sometimes.get('login-c2')).toBe(1);
  });

  it('performs commands between its sends, and reports one that fails', () => {
    const operations = ['ban', 'kick'].map((name, nth) => ({
      at: `${100 + 100 * nth}ms`,
      node: 'c1',
      command: name,
      arguments: { room: 'admin' },
    }));
    const result = run(command, 'rejects', { operations });
    expect(outcomeOf(result)).toBe('passed');
    expect(Object.fromEntries(result.sometimes)).toMatchObject({ ban: 1, kick: 1 });
    expect(result.warnings).toEqual([expect.stringContaining('command ban'), expect.stringContaining('command kick')]);
  });

  it('says what to change after a wrong use', () => {
    expect(() => run(command, 'no-send no-receive')).toThrow(/without `send` and `receive`/i);
    expect(() => run(command, 'no-close')).toThrow(/without a method `close`/i);
  });
}

for (const { name, binaries, command } of inRotation(3, languages)) {
  describeLinux(`the client library for ${name}`, binaries, () => {
    beforeAll(() => {
      const env = { ...process.env, CGO_ENABLED: '0' };
      if (name === 'Go') execFileSync('go', ['build', '-o', 'main', 'client.go'], { cwd: folder, env });
    });
    suite(command);

    if (name === 'Go')
      it('works in an image without a shell or a C library', () => {
        isolateImages();
        const image = craftedImage([tarOf({ path: 'empty' })]);
        const container = { image, mounts: { '/main': './main' }, exec: '/main', user: '5:5' };
        expect(outcomeOf(run(container, '', { faults: [offline] }))).toBe('passed');
      });
  });
}

describeLinux('defineClient', ['node'], () => {
  it('works under `exec`', () => {
    expect(outcomeOf(run({ exec: 'node client.mjs' }, '', { faults: [offline] }))).toBe('passed');
  });

  const removedInLogin = (fault: object) => {
    const keys = { ...removalAt('1s'), faults: [{ at: '100ms', ...fault }] };
    return run({ run: './client.mjs' }, 'changes leaks slow-login subscribes-at-once', keys);
  };

  it('reports nothing of a room from which it is removed during a later login', () => {
    expect(outcomeOf(removedInLogin({ disconnect: 'c2', for: '10ms' }))).toBe('passed');
  });

  // A process learns of its removal only after its first login.
  it('leaves a leak undecided if it is removed during its first login', () => {
    expect(removedInLogin({ crash: 'c2', restart: '10ms' })).toMatchObject({
      findings: [],
      questions: [{ kind: 'undecided', remedy: 'send a message before the removal' }],
    });
  });

  it.each(
    inRotation(4, [
      ['{ sned() {} }', 'unknown key `sned`'],
      ['{ async send() {}, retry: 3 }', 'pass a boolean'],
      ['{ async send() {}, retry: true, reconnect: false }', 'leave retries and time limits to the connection'],
      ['{ async send() {}, setup: () => new Map() }', 'it has a Map'],
      ["{ async send() {}, setup: () => fetch('http://server:1234') }", 'fetch failed: connect ECONNREFUSED'],
      ["{ async *receive() { yield { text: 'c1-1', state: 1 } } }", 'a `state` without a `list`'],
      ['{ async send({ text }) {} }', 'the first is the connection'],
      ['{ async send() { txet } }', 'txet is not defined'],
      ['{ async send(_, message) { message.a.b } }', 'send has never worked'],
      ['{ async send() {}, async receive(_, room) { room.a.b } }', 'receive has never worked'],
      ['{ send() {} }', 'make it async'],
      ['{ receive() {} }', 'async *receive'],
      ["{ async *receive() { yield { text: Buffer.from('c1-1') } } }", 'String(body)'],
    ]),
  )('says what to change in %s', (definition, remedy) => {
    writeFileSync(join(folder, 'wrong.cjs'), `require('tutti/user').defineClient(${definition});`);
    expect(() => run({ run: './wrong.cjs' }, '')).toThrow(remedy);
  });
});

describe('the setup of a client', () => {
  const node = { run: './client.mjs' };
  const faults = [{ after: { synced: 'server' }, crash: 'server', restart: '1s' }];
  const runWithCrash = (traits: string) => simulateChanged(scenarioFile(node, traits, { faults }), withFaultsInStartup);

  it('has a time limit', () => {
    expect(() => run(node, 'setup hangs')).toThrow(/setup of the program client has not ended within \d/);
  });

  it('triggers no fault of the startup', () => {
    const result = runWithCrash('setup');
    expect(result.sometimes.get('registered')).toBe(1);
    expect(outcomeOf(result)).toBe('passed');
  });

  it.each([
    ['', 'passed'],
    ['full', 'inconclusive'],
  ])(
    'waits for the recovery from an earlier fault, and blames nobody for a failure: %s gives %s',
    (traits, verdict) => {
      const result = runWithCrash(`setup writes-at-boot ${traits}`);
      expect(result.faults.get('crash')).toBe(1);
      expect(result).toMatchObject({ verdict, findings: [] });
    },
  );

  it('cannot come after a login', () => {
    const clients = { client: clientOf(node, ''), late: { ...clientOf(node, 'setup'), after: ['client'] } };
    expect(() => run(node, '', {}, clients)).toThrow('defines `setup` after a client has logged in');
  });

  it('does not wait for good for a client that never shows its login', () => {
    writeFileSync(join(folder, 'silent.cjs'), 'setInterval(() => {}, 1e6);');
    const silent = clientOf({ run: './silent.cjs' }, '');
    const keys = { topology: { rooms: { general: { members: ['c1'] } } } };
    expect(outcomeOf(run(node, 'setup', keys, { client: clientOf(node, 'setup'), silent }))).toBe('passed');
    const result = run(node, '', keys, { client: { ...clientOf(node, ''), after: ['silent'] }, silent });
    expect(result.findings[0]?.description).toContain('so c1 cannot start (see `after`): it has not logged in');
  });
});

describeLinux('run_client', ['python3'], () => {
  it.each(
    inRotation(5, [
      ['send=lambda message: None', 'send(connection, message)'],
      ['send=lambda connection, message: txet', 'wrong.py:1'],
      ['send=lambda connection, message: message.txet', 'send has never worked'],
      ['send=lambda connection, message: None, pipeline=True', 'returns no function'],
      ['receive=lambda connection, subscription: [b"c1-1"]', 'decode it'],
    ]),
  )('says what to change in %s', (parameters, remedy) => {
    writeFileSync(join(folder, 'wrong.py'), `import tutti; tutti.run_client(${parameters})`);
    expect(() => run({ exec: 'python3 -S wrong.py' }, '')).toThrow(remedy);
  });
});
