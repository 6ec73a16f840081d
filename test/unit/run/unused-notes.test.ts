import { describe, expect, it } from 'vitest';
import { runText, simulate } from '../../../src/api/index.ts';
import { buildNodeLayout } from '../../../src/run/setup/layout.ts';
import { topologyOf } from '../../../src/run/setup/simulator-config.ts';
import { notesOnUnusedSettings } from '../../../src/run/unused-notes.ts';
import { prepareText } from '../../support/failures.ts';

/** `other` replaces the protocol of the scenario. */
function notes(protocol: string, rest: string, other?: string): readonly string[] {
  const text = `{ summary: s, protocol: ${protocol}, topology: { replicas: 3, clients: 3 }, workload: { broadcasts: 3 }, ${rest} }`;
  const { scenario, system: tried } = prepareText(
    { file: 'x.yaml', text },
    other === undefined ? {} : { protocol: other },
  ).prepared;
  const { nodes } = buildNodeLayout(tried, topologyOf(scenario, tried));
  return notesOnUnusedSettings(
    scenario,
    tried,
    nodes.map((spec) => ({ spec })),
  );
}

it('says whether a stated delivery deadline was checked', () => {
  const small = { protocol: 'rooms', topology: { clients: 2 }, workload: { broadcasts: 2 } };
  const scenario = { ...small, deadlines: { delivery: '1s' } };
  expect(runText(simulate(scenario))).toContain('delivery within 1s');
  expect(runText(simulate(small))).not.toContain('delivery within');
  const withoutConnections = simulate(scenario, { protocol: 'test/fixtures/protocols/counts-boots.ts' });
  expect(runText(withoutConnections)).toContain('delivery within 1s');
});

it('names each event once that faults wait for and the protocol never reports', () => {
  const faults = `faults: [
    { after: { observed: becameLeader }, crash: it, restart: 1ms },
    { every: 1s, between: [{ observed: becameLeader }, { observed: applied }], crash: client, restart: 1ms },
    { after: { observed: connected }, hold: { from: it, to: servers }, release-on: { observed: custom } }]`;
  expect(notes('chat-server', faults)).toEqual([
    'chat-server does not report becameLeader, but faults wait for it',
    'chat-server does not report custom, but faults wait for it',
  ]);
  expect(notes('rooms', faults)).toEqual([]);
});

describe('settings for links that do not exist', () => {
  it.each([
    [
      'latency: { server-server: wan }',
      ['chat-server has no server-server links, but network.latency has settings for them'],
    ],
    [
      'loss: { client-server: 1%, gateway-replica: 2% }, bandwidth: { gateway-replica: { rate: 1KiB/s } }',
      [
        'chat-server has no gateway-replica links, but network.loss has settings for them',
        'chat-server has no gateway-replica links, but network.bandwidth has settings for them',
      ],
    ],
    ['latency: { client-server: mobile }', []],
    ['latency: wan, loss: 1%, bandwidth: { rate: 1KiB/s }', []],
    ['latency: { client-server: mobile, gateway-replica: lan, server-server: wan }', []],
  ])('network: { %s }', (network, told) => {
    expect(notes('chat-server', `network: { ${network} }`)).toEqual(told);
    expect(notes('rooms', `network: { ${network} }`)).toEqual([]);
  });
});

it('names a coverage mark that faults wait for and another protocol never reports', () => {
  const faults = 'faults: [{ after: { sometimes: voters-changed }, crash: it, restart: 1ms }]';
  expect(notes('rooms', faults, 'newsfeed')).toContain(
    'newsfeed does not report voters-changed, but faults wait for it',
  );
});
