import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { InputError, loadProtocol, loadScenario, replay, shrink, simulate } from '../../../src/api/index.ts';
import { withForwardSlashes } from '../../../src/base/files/folders.ts';
import { protocolTemplate, scenarioTemplate } from '../../../src/cli/commands/init.ts';
import { protocolSystem } from '../../../src/run/index.ts';
import { registry } from '../../../src/search/load/built-in-protocols.ts';
import { ackBeforeSync, powerLoss, preparedOf, twoPeople } from '../../support/failures.ts';
import relay from '../../support/fixtures/protocols/sound-relay.ts';
import { run } from '../../support/run.ts';
import { optionsOf, recordedCase, statedOptions } from '../../support/run-options.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const small = { set: ['workload.broadcasts=3'] };
const talk = {
  summary: 'Two people talk.',
  protocol: 'sound-relay',
  topology: { clients: 2 },
  workload: { broadcasts: 5 },
};

/** Options as a program has them that no compiler has seen. */
const misspelt = (options: object): object => options;

/** What is wrong with an input, as people are told it. */
function mistakeOf(act: () => unknown): string {
  try {
    act();
  } catch (error) {
    if (error instanceof InputError) return error.message;
    throw error;
  }
  throw new Error('nothing is wrong with it');
}

describe('simulate()', () => {
  it('gives the same result as run()', () => {
    const protocol = registry.get('chat-server');
    if (protocol === undefined) throw new Error('there is a chat server');
    const { wallMs, notes, ...result } = run(
      optionsOf(protocolSystem(protocol), preparedOf(twoPeople, small).scenario, '7'),
    );
    const simulated = simulate(twoPeople, { ...small, seed: 7 });
    expect(simulated).toMatchObject(result);
    expect(simulated.failure()).toBeUndefined();
    expect(simulate(twoPeople, small).seed).toBe('1');
  });

  it('takes a scenario as a path, URL, text, data or loaded scenario', () => {
    const text = readFileSync(twoPeople, 'utf8');
    const loaded = loadScenario(twoPeople, small);
    expect(loaded.scenario.workload.broadcasts).toBe(3);
    const { digest } = simulate(loaded);
    expect(simulate(new URL(`../../../${twoPeople}`, import.meta.url), small).digest).toBe(digest);
    expect(simulate(text, small).digest).toBe(digest);
    expect(simulate(loadScenario(text), small).digest).toBe(digest);
    expect(
      simulate(loadScenario(twoPeople, { set: ['network.loss=5%'] }), { set: ['network.loss=0%'] }).faults,
    ).toEqual(simulate(twoPeople).faults);
  });

  it('takes a protocol as a name, value or loaded protocol', () => {
    const loaded = loadProtocol(new URL('../../support/fixtures/protocols/sound-relay.ts', import.meta.url));
    const { digest, verdict, protocol } = simulate(talk, { protocol: relay });
    expect([verdict, protocol]).toEqual(['passed', 'sound-relay']);
    expect(simulate(talk, { protocol: loaded }).digest).toBe(digest);
    expect(simulate(loadScenario(talk, { protocol: relay })).digest).toBe(digest);
    expect(simulate(twoPeople, { protocol: 'newsfeed' }).protocol).toBe('newsfeed');
    expect(simulate(twoPeople, { protocol: registry.get('chat-server') }).prepared.fingerprint).toMatch(
      /^[0-9a-f]{16}$/,
    );
  });

  it('takes a protocol as a value in the scenario, or only as an option', () => {
    const { protocol: _, ...keys } = talk;
    const { digest } = simulate(talk, { protocol: relay });
    expect(simulate({ ...keys, protocol: relay }).digest).toBe(digest);
    expect(simulate(loadScenario({ ...keys, protocol: relay })).digest).toBe(digest);
    expect(simulate(keys, { protocol: relay }).digest).toBe(digest);
    expect(simulate({ ...keys, protocol: relay }, { protocol: 'raft-chat' }).protocol).toBe('raft-chat');
  });

  it("loads the protocol file that the scenario names, from the scenario's folder", () => {
    const folder = temporaryFolder({
      'protocols/echo-room.ts': protocolTemplate,
      'scenarios/a.yaml': scenarioTemplate.replace('./echo-room.ts', '../protocols/echo-room.ts'),
    });
    const [scenario, protocol] = [join(folder, 'scenarios/a.yaml'), join(folder, 'protocols/echo-room.ts')];
    const run = simulate(scenario);
    expect(run).toMatchObject({
      verdict: 'passed',
      protocol: 'echo-room',
      prepared: { protocolSpecifier: withForwardSlashes(protocol) },
    });
    expect(simulate(loadScenario(scenario)).digest).toBe(run.digest);
    expect(simulate(scenario, { protocol }).digest).toBe(run.digest);
  });

  it('takes a mutant, and a case instead of a seed', () => {
    const recorded = simulate(powerLoss, ackBeforeSync);
    expect(recorded.mutant).toBe('ack-before-sync');
    expect(recorded.verdict).toBe('failed');
    expect(simulate(powerLoss, { ...ackBeforeSync, case: recorded.case }).digest).toBe(recorded.digest);
    const again = simulate(powerLoss, { case: recordedCase(statedOptions(preparedOf(powerLoss))) });
    expect([again.seed, again.digest]).toEqual(['defaults', simulate(powerLoss).digest]);
  });
});

describe('errors name the place of a wrong input', () => {
  it.each([
    [() => simulate('scenarios/stead.yaml'), 'scenarios/stead.yaml: there is no such file or folder'],
    [
      () => simulate({ summary: 'A.', protocol: './my-protocol.ts' }),
      /^scenario:3:\d+: there is no protocol file \.\/my-protocol\.ts\n {2}give its path from the scenario's folder$/,
    ],
    [() => simulate('scenarios'), 'scenarios: cannot be read: expected a file, found a folder'],
    [
      () => simulate('summary: x\nprotocol: chat-server\nseeds: 7\n'),
      /^scenario:3:1: unknown key "seeds"; did you mean "seed"/,
    ],
    [() => simulate({ ...talk, protocol: 'relais' }), /^scenario:3:15: .*"relais"/],
    [
      () => simulate(twoPeople, { protocol: 'chat-sever' }),
      /^protocol: there is no protocol "chat-sever"; did you mean "chat-server"/,
    ],
    [
      () => simulate(twoPeople, { protocol: './my-protocol.ts' }),
      'my-protocol.ts: there is no such file or folder\n  give the path of a file, relative to the current folder',
    ],
    [() => simulate(twoPeople, { mutant: 'ack-before-sink' }), /^mutant: .*did you mean "ack-before-sync"/],
    [() => simulate(twoPeople, { set: ['network.los=5%'] }), /^set network\.los: unknown path/],
    [
      () => simulate(twoPeople, { seed: 1, case: simulate(twoPeople, small).case }),
      /^seed: cannot be combined with a case, which has its own seed/,
    ],
    [
      () => simulate(twoPeople, misspelt({ case: { seed: '1' } })),
      'case: expected the `case` of a run or of a failure',
    ],
    [() => simulate(twoPeople, { seed: '' }), /^seed: expected a seed: any text of one line/],
    [
      () => simulate(twoPeople, misspelt({ sead: 7 })),
      'simulate: there is no option "sead"; did you mean "seed"?\n  options are case, mutant, protocol, seed, set',
    ],
    [() => loadScenario(twoPeople, misspelt({ sett: [] })), /^loadScenario: .*did you mean "set"/],
    [() => replay('none.json', misspelt({ protocoll: relay })), /^replay: .*did you mean "protocol"/],
    [() => shrink(simulate(twoPeople, small), misspelt({ run: 7 })), /^shrink: .*did you mean "runs"/],
    [() => simulate(twoPeople, 7 as never), 'simulate: expected its options as an object, found 7'],
    [() => simulate(undefined as never), /^scenario: expected the path of a file, .* found nothing$/],
    [
      () => simulate(twoPeople, misspelt({ set: 'network.loss=1%' })),
      /^set: expected a list, found "network.loss=1%"\n/,
    ],
    [
      () => simulate(twoPeople, misspelt({ protocol: {} })),
      /^protocol: the protocol's `name` must be a name .* missing\n/,
    ],
    [() => simulate(twoPeople, misspelt({ protocol: null })), /^protocol: .*must be a protocol, but is null/],
    [
      () => simulate({ ...talk, faults: [{ at: '1s', crash: 's7' }] }, { protocol: relay }),
      /^scenario:\d+:\d+: there is no node "s7"/,
    ],
    [
      () => {
        const given = simulate(powerLoss).case;
        return simulate(powerLoss, { case: { ...given, faults: [...given.faults, ...given.faults] } });
      },
      'case: two faults have the same id',
    ],
  ])('%#', (act, message) => {
    const told = mistakeOf(act);
    if (typeof message === 'string') expect(told).toBe(message);
    else expect(told).toMatch(message);
  });

  it('and the protocol file', () => {
    const folder = temporaryFolder({ 'none.ts': 'export const x = 1;\n' });
    const [none, absent] = ['none.ts', 'absent.ts'].map((name) => join(folder, name));
    expect(() => loadProtocol(none ?? '')).toThrow('none.ts: has no default export');
    expect(() => loadProtocol(absent ?? '')).toThrow(InputError);
    expect(() => loadProtocol(absent ?? '')).toThrow('absent.ts: there is no such file');
  });
});

it('parses a loaded scenario only once', () => {
  const loaded = loadScenario(twoPeople);
  expect(simulate(loaded, { seed: 2 }).prepared.scenario).toBe(loaded.scenario);
});
