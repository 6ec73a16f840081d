import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { AnyPacket, NodeSpec, Protocol } from '../../../../src/contract/index.ts';
import type { RunOptions } from '../../../../src/run/index.ts';
import { protocolSystem } from '../../../../src/run/index.ts';
import { describeNonDeterminism } from '../../../../src/run/non-determinism.ts';
import { loadProtocol } from '../../../../src/search/load/load-protocol.ts';
import { checkDeterminism } from '../../../../src/search/load/self-check.ts';
import { Simulator } from '../../../../src/simulator/index.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { run } from '../../../support/run.ts';
import { optionsOf, statedOptions, withCode } from '../../../support/run-options.ts';

const few = 'topology: { clients: 3 }, workload: { broadcasts: 8, every: 20ms }';
const harsh = `${few}, network: { loss: 3% }, faults: [
  { every: 50ms, power-loss: replica, restart: 20ms },
  { every: 50ms, crash: client, restart: 20ms }]`;
const { scenario } = inlineScenario(`protocol: chat-server, ${few}`);
const fixture = (name: string) => `test/support/fixtures/protocols/${name}.ts`;

afterEach(() => {
  Reflect.deleteProperty(globalThis, 'told');
});

async function optionsFor(name: string): Promise<RunOptions & { protocol: Protocol }> {
  const { protocol, reloadProtocol } = loadProtocol(fixture(name));
  if (protocol === undefined) throw new Error(`${name} is sound when it is loaded`);
  return { protocol, ...optionsOf(protocolSystem(protocol, { reloadProtocol }), scenario) };
}

describe('a self-check', () => {
  it('finds nothing in a correct protocol', async () => {
    const options = await optionsFor('relay');
    expect(checkDeterminism(options, run(options))).toEqual({ seed: '1', divergence: undefined });
  });

  it('claims nothing about a run that it does not repeat', async () => {
    const options = await optionsFor('relay');
    const timeout = { property: 'contract', check: 'limit-exceeded', description: '', nodes: [], event: 1, atUs: 0 };
    expect(
      checkDeterminism(options, {
        ...run(options),
        findings: [{ ...timeout, key: { name: 'limit-exceeded' }, test: null, faults: [], waiver: null }],
      }),
    ).toBeUndefined();
  });

  it('claims nothing if only the repetition runs out of wall time or memory', async () => {
    const options = await optionsFor('relay');
    const first = run(options);
    const starved = vi.spyOn(Simulator.prototype, 'run').mockReturnValueOnce('resources');
    onTestFinished(() => starved.mockRestore());
    const unstarted = vi.spyOn(Simulator.prototype, 'start').mockReturnValue();
    onTestFinished(() => unstarted.mockRestore());
    expect(checkDeterminism(options, first)).toBeUndefined();
  });

  it.each(['newsfeed', 'chat-server', 'raft-chat'])('finds nothing in %s, whatever goes wrong', (name) => {
    const options = statedOptions(inlineScenario(`protocol: ${name}, ${harsh}`), '3');
    const found = run(options);
    expect(found.faults.get('restart')).toBeGreaterThan(0);
    expect(checkDeterminism(options, found)).toEqual({ seed: '3', divergence: undefined });
  });

  it('finds state shared by processes, and the first event that differs', async () => {
    const options = await optionsFor('counts-boots');
    const divergence = checkDeterminism(options, run(options))?.divergence;
    // All four nodes boot in events 1 to 4. The second one sees that another booted before.
    expect(divergence).toEqual({
      cause: 'shared',
      firstDifference: {
        event: 6,
        first: { atUs: 2, text: 'c1: timer ready fires' },
        second: { atUs: 1, text: 'c1: timer ready fires' },
      },
    });
  });

  it('finds state that survives a restart', async () => {
    const { protocol } = await optionsFor('relay');
    const forgetful: Protocol = {
      ...protocol,
      sometimes: ['back'],
      layout: (topology) =>
        protocol.layout(topology).map((node) => {
          let boots = 0;
          return {
            ...node,
            boot(host) {
              boots++;
              if (boots > 1) host.observe.sometimes('back');
              return node.boot(host);
            },
          };
        }),
    };
    const crashing = inlineScenario(
      `protocol: chat-server, ${few}, faults: [{ at: 90ms, crash: replica, restart: 10ms }]`,
    );
    const options = optionsOf(protocolSystem(forgetful), crashing.scenario);
    const divergence = checkDeterminism(options, run(options))?.divergence;
    expect(divergence).toMatchObject({
      cause: 'shared',
      firstDifference: { first: { text: 's1 reports sometimes back' }, second: { text: 's1 boots, and nothing more' } },
    });
  });

  it('finds state that survives a run, and the first event that differs', async () => {
    const options = await optionsFor('counts-runs');
    const divergence = checkDeterminism(options, run(options))?.divergence;
    expect(divergence).toMatchObject({
      cause: 'unrepeatable',
      firstDifference: {
        first: { text: expect.stringMatching(/^s1 reports sometimes told-\d+$/) },
        second: { text: expect.stringMatching(/^s1 reports sometimes told-\d+$/) },
      },
    });
    expect(divergence?.firstDifference?.event).toBe(6);
  });

  it('reports a difference that does not show again', async () => {
    const { protocol, ...options } = await optionsFor('relay');
    const other: Protocol = { ...protocol, layout: (topology) => protocol.layout(topology).map(silenced) };
    let made = 0;
    const once = withCode(
      options,
      protocolSystem(protocol, { reloadProtocol: () => () => (made++ === 0 ? other : protocol) }),
    );
    expect(checkDeterminism(once, run(once))?.divergence).toEqual({
      cause: 'unrepeatable',
      firstDifference: undefined,
    });
  });
});

/** The node with a process that does nothing. */
function silenced(node: NodeSpec<AnyPacket>): NodeSpec<AnyPacket> {
  return { ...node, boot: () => ({ receive: () => undefined }) };
}

describe('the protocol of a run', () => {
  it('has no state of the run before', async () => {
    const options = await optionsFor('counts-boots');
    const digests = [1, 2, 3].map(() => run(options).digest);
    expect(new Set(digests).size).toBe(1);
    const { digest } = run(withCode(options, protocolSystem(options.protocol)));
    expect(run(withCode(options, protocolSystem(options.protocol))).digest).not.toBe(digest);
  });
});

describe('a divergence', () => {
  it('is described in a sentence', () => {
    const first = { atUs: 1500, text: 'c1 boots' };
    const told = (second: typeof first | null) =>
      describeNonDeterminism({ seed: '7' }, { cause: 'unrepeatable', firstDifference: { event: 12, first, second } });
    const what =
      'seed 7 gives two different runs: the result depends on something other than the code, the scenario and the seed';
    expect(describeNonDeterminism({ seed: '7' }, { cause: 'unrepeatable', firstDifference: undefined })).toBe(what);
    expect(told({ ...first, text: 'c2 boots' })).toBe(
      `${what}; at event 12, c1 boots (1.5ms); in the other run, c2 boots (1.5ms)`,
    );
    expect(told({ ...first })).toBe(
      `${what}; at event 12, c1 boots (1.5ms), but the event's data differs between the two runs`,
    );
    expect(told(null)).toBe(`${what}; at event 12, c1 boots (1.5ms); in the other run, the run is over`);
  });
});
