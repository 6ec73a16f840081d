import { describe, expect, it } from 'vitest';
import { chatServer } from '../../../src/protocols/chat-server/index.ts';
import { raftChat } from '../../../src/protocols/raft-chat/index.ts';
import { knownNamesOf, protocolSystem } from '../../../src/run/index.ts';
import { buildNodeLayout, nodesByRegionOf } from '../../../src/run/setup/layout.ts';
import { networkOf, topologyOf } from '../../../src/run/setup/simulator-config.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { registry } from '../../../src/search/load/built-in-protocols.ts';
import { run } from '../../support/run.ts';
import { optionsOf } from '../../support/run-options.ts';

function scenario(network: string) {
  const head = 'summary: s\nprotocol: raft-chat\ntopology: { clients: 4 }\nworkload: { broadcasts: 3 }\n';
  const parsed = parseScenario(`${head}network: ${network}\n`, 'x.yaml', knownNamesOf(registry.values()));
  if ('errors' in parsed) throw new Error(parsed.errors.map(({ message }) => message).join('\n'));
  return parsed.scenario;
}

function zones(regions: string) {
  const told = scenario(`{ regions: ${regions} }`);
  const layout = buildNodeLayout(protocolSystem(raftChat), topologyOf(told, raftChat));
  const found = nodesByRegionOf(told, layout);
  const names = [...found].map(([region, ids]) => {
    return `${region}: ${ids.map((id) => layout.nodes[id - 1]?.name).join(' ')}`;
  });
  return { names, model: networkOf(told, found), layout };
}

describe('zones', () => {
  it('have the nodes that they name, and of a role those that no other zone names', () => {
    expect(zones('{ b: { nodes: [clients, s1r1] }, a: { nodes: [c2..c3, gw1] } }').names).toEqual([
      'a: c2 c3 gw1',
      'b: s1r1 c1 c4',
    ]);
    expect(zones('{ a: { nodes: [s1r1] }, b: { nodes: [servers] } }').names[1]).toMatch(/^b: s1r2 s1r3 gw1 gw2$/);
  });

  it('reject unknown names, and nodes in two zones', () => {
    expect(() => zones('{ a: { nodes: [s1r1, s1r99] } }')).toThrow('there is no node "s1r99"; nodes are s1r1, ');
    expect(() => zones('{ a: { nodes: [s1r1] }, b: { nodes: [s1r1] } }')).toThrow('s1r1 is in two regions, a and b');
    expect(() => zones('{ a: { nodes: [clients] }, b: { nodes: [clients] } }')).toThrow(
      'c1 is in two regions, a and b',
    );
  });

  it('have the latency that either of two zones declares, else that of `wan`', () => {
    const { model, layout } = zones(
      '{ a: { nodes: [s1r1], to: { b: mobile } }, b: { nodes: [s1r2] }, c: { nodes: [s1r3] } }',
    );
    const between = model.regions?.between.map((row) => row.map((shape) => shape?.medianUs));
    expect(between).toEqual([
      [undefined, 80_000, 40_000],
      [80_000, undefined, 40_000],
      [40_000, 40_000, undefined],
    ]);
    const at = layout.nodeId('s1r2') ?? 0;
    expect(model.regions?.regionOf[at]).toBe(1);
  });
});

describe('an encoded wire', () => {
  it('needs a protocol with a codec', () => {
    const { codec, ...mute } = chatServer;
    expect(codec).toBeDefined();
    const told = { ...scenario('{ wire: encoded }'), protocol: 'chat-server' };
    expect(() => run(optionsOf(protocolSystem(mute), told))).toThrow(
      '`wire: encoded` needs a codec, and chat-server has none',
    );
  });
});
