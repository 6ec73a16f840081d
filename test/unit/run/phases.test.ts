import { describe, expect, it } from 'vitest';
import { chatServer } from '../../../src/protocols/chat-server/index.ts';
import { knownNamesOf, protocolSystem } from '../../../src/run/index.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { registry } from '../../../src/search/load/built-in-protocols.ts';
import { run } from '../../support/run.ts';
import { optionsOf } from '../../support/run-options.ts';

/** The probes of a run with a new room, given more lines of its scenario. */
function probesOf(more: string) {
  const text = `
name: attic
summary: One client joins.
protocol: chat-server
topology: { clients: 2, rooms: { attic: { members: none } } }
workload: { broadcasts: 0, every: 10ms }
operations:
  - { at: 100ms, client: c1, join: attic }
  - { at: 300ms, disconnect: c2 }
${more}`;
  const parsed = parseScenario(text, 'attic.yaml', knownNamesOf(registry.values()));
  if ('errors' in parsed) throw new Error(parsed.errors.map(({ message }) => message).join('; '));
  const probes: unknown[] = [];
  const record = ({ what, name, detail }: { what: string; name?: string | undefined; detail?: unknown }) => {
    if (what === 'observe' && name === 'broadcast') probes.push(Array.isArray(detail) ? detail[1] : detail);
  };
  const { findings } = run({
    ...optionsOf(protocolSystem(chatServer), parsed.scenario),
    tracer: { record },
  });
  return { findings, probes };
}

describe('after heal', () => {
  it('a room is probed by its members', () => {
    expect(probesOf('')).toEqual({ findings: [], probes: [expect.stringMatching(/^c1-/)] });
  });

  it('a room is not probed by a client whose join was lost with its process', () => {
    const lost = probesOf(`
faults:
  - { at: 50ms, partition: { between: [c1, chat1] }, for: 200ms }
  - { at: 110ms, crash: c1, restart: 10ms }`);
    expect(lost).toEqual({ findings: [], probes: [] });
  });
});
