import { describe, expect, it } from 'vitest';
import { knownNamesOf } from '../../../src/run/index.ts';
import { formatError, parseScenario } from '../../../src/scenario/index.ts';
import { registry } from '../../../src/search/load/built-in-protocols.ts';
import { validateProtocol } from '../../../src/search/load/validate-protocol.ts';

function parse(protocol: string, text: string) {
  const parsed = parseScenario(`protocol: ${protocol}\n${text}`, 'x.yaml', knownNamesOf(registry.values()));
  return 'errors' in parsed ? parsed.errors.map(formatError).join('\n') : parsed.scenario;
}

describe('the model of a scenario', () => {
  it("overrides the protocol's model and claims key by key", () => {
    expect(parse('uniform-reliable', 'model: { links: fifo }\nguarantees: { order: per-sender }')).toMatchObject({
      model: { links: 'fifo', failures: 'crash-stop', faulty: 'minority' },
      guarantees: { order: ['per-sender'], persisted: false },
    });
    expect(parse('raft-chat', 'model: { failures: none }')).toMatchObject({ model: { lost: 0, damaged: 1 } });
  });

  it('sets the defaults of faults', () => {
    expect(parse('causal', 'faults: [{ at: 1s, crash: c1 }, { at: 1s, grey: c2 }]')).toMatchObject({
      faults: [{ restart: 'never' }, { loss: 0 }],
    });
  });

  it.each([
    ['skeen', 'network: { loss: 1% }', "2:18: `network.loss` is outside the protocol's model", 'links: fair-loss'],
    ['skeen', 'network: { duplicate: { client-server: 1% } }', '2:23: `network.duplicate`', 'links: fair-loss'],
    ['fixed-sequencer', 'network: { reorder: 1% }', '2:21: `network.reorder`', 'links: reliable'],
    ['skeen', 'faults: [{ at: 1s, grey: c1, loss: 5% }]', '2:36: packet loss', 'links: fair-loss'],
    ['skeen', 'faults: [{ at: 1s, power-loss: c1 }]', '2:32: `power-loss`', 'failures: crash-stop'],
    ['causal', 'faults: [{ at: 1s, crash: c1, restart: 1s }]', '2:40: `restart`', 'failures: crash-recovery'],
    ['raft-chat', 'heal: { mode: quorum }\nmodel: { failures: none }', '2:15: healing only', 'failures: crash-stop'],
    ['skeen', 'model: { faulty: 1 }', '2:18: `faulty` contradicts `failures: none`', 'remove `faulty`'],
    ['raft-chat', 'model: { faulty: 1, lost: 2 }', '2:18: `lost: 2` contradicts `faulty: 1`', 'raise `faulty`'],
    ['raft-chat', 'model: { detector: perfect }', '2:20: `detector: perfect` reports', 'state `failures: crash-stop`'],
    ['chain-replication', 'model: { failures: crash-recovery }', '2:20: `failures', 'also state `detector: none`'],
    ['chain-replication', 'faults: [{ at: 1s, crash: c1, restart: 1s }]', '2:40: `restart`', 'detector: none }'],
    ['skeen', 'guarantees: { to: one }', 'contradicts `to: one`', 'the protocol states `order`'],
  ])('rejects %s with %s', (protocol, text, error, remedy) => {
    expect(parse(protocol, text)).toContain(error);
    expect(parse(protocol, text)).toContain(remedy);
  });
});

describe('the model and the claims of a protocol', () => {
  it.each([
    [{ model: { links: 'relaible' } }, /p\.ts:3:6: .*did you mean "reliable"/],
    [{ model: { failure: 'none' } }, /p\.ts:3:6: unknown key "failure" in `model`; did you mean "failures"/],
    [{ model: { failures: 'none', faulty: 1 } }, /p\.ts:4:6: `faulty` contradicts/],
    [{ model: { detector: 'perfect' } }, /p\.ts:3:6: `detector: perfect` reports permanent crashes/],
    [{ guarantees: { order: 'casual' } }, /p\.ts:3:6: .*did you mean "causal"/],
    [{ guarantees: { to: 'connected', persisted: true } }, /p\.ts:4:6: `persisted: true` contradicts/],
    [{ modle: {} }, /p\.ts:2:4: unknown member "modle"; did you mean "model"/],
  ])('rejects %j with its line', (members, error) => {
    const source = JSON.stringify(members, undefined, 2);
    expect(() => validateProtocol({ name: 'p', layout: () => [], ...members }, 'p.ts', source)).toThrow(error);
  });
});
