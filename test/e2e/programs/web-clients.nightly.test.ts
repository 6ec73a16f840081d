/** The shipped clients for the web, against a small chat. */

import { describe, expect, it } from 'vitest';
import { explore, simulate } from '../../../src/api/index.ts';
import { inRotation } from '../../support/rotation.ts';
import '../../../src/api/vitest.ts';
import { outcomeOf } from '../../support/fixture-chat.ts';

const faults = [
  { at: '300ms', disconnect: 'c2', for: '400ms' },
  { at: '1500ms', 'power-loss': 'server', restart: '100ms' },
] as const;
const outages = { workload: { broadcasts: 20, every: '100ms' }, faults } as const;

describe.each(inRotation(4, ['sse', 'polling', 'websocket', 'socketio']))('the client %s', (PROTOCOL) => {
  const chat = (STORE: string) =>
    ({
      summary: 'Two people chat in two rooms.',
      programs: {
        server: { run: 'test/support/fixtures/clients/web-server.mjs', restart: '1s', env: { PROTOCOL, STORE } },
        client: { run: `scenarios/clients/${PROTOCOL}.mjs`, role: 'client', count: 2, after: ['server'] },
      },
      topology: { rooms: 2 },
    }) as const;

  it('resumes after a disconnect and a power loss', () => {
    const result = simulate({ ...chat('synced'), ...outages });
    expect([outcomeOf(result), result.persistence]).toEqual(['passed', 'tested']);
  });

  it('finds the loss of a server that does not sync', () => {
    expect(simulate({ ...chat('unsynced'), ...outages }).findings.map(({ kind }) => kind)).toContain('lost');
  });

  if (PROTOCOL === 'polling')
    it('finds the gap of a server that answers with its newest page', () => {
      const scenario = { ...chat('synced'), workload: { broadcasts: 20, every: '20ms' } } as const;
      expect(outcomeOf(simulate(scenario))).toBe('passed');
      expect(outcomeOf(simulate(scenario, { set: ['programs.server.env.PAGE=newest'] }))).toBe('lost');
    });

  if (PROTOCOL !== 'polling')
    it('holds the guarantees that it states for a relay', () => {
      const guarantees = { to: 'connected', order: 'per-sender', persisted: false } as const;
      expect(outcomeOf(simulate({ ...chat('none'), ...outages, guarantees }))).toBe('passed');
    });

  it('passes under all classes of faults', async () => {
    expect(await explore({ ...chat('synced'), chaos: 'everything' }, { seeds: 2, tests: ['random'] })).toPass();
  });
});
