/** Three servers and three clients under `chaos`, with a profile that no run has measured. Their plan needs no run. */

import { targetOf } from '../../src/scenario/values/targets.ts';
import { guessProfile, type Profile } from '../../src/search/plan/profile.ts';
import { chatProgram } from './fixture-chat.ts';

export const cluster = {
  programs: {
    db: { ...chatProgram('server', 'plain'), count: 3 },
    client: { ...chatProgram('client', 'plain'), role: 'client', count: 3 },
  },
  chaos: 'everything',
} as const;

const servers = ['db1', 'db2', 'db3'];
const clients = ['c1', 'c2', 'c3'];

const guessed = guessProfile([
  ...servers.map((name) => ({ name, program: 'db', isClient: false, isPeer: false, isReliable: false })),
  ...clients.map((name) => ({ name, program: 'client', isClient: true, isPeer: false, isReliable: false })),
]);

export const clusterProfile: Profile = {
  ...guessed,
  nodes: guessed.nodes.map((node) =>
    node.isClient
      ? { ...node, requests: ['broadcast', 'join', 'leave', 'hold'], takesAnyRoom: true }
      : { ...node, usesDisk: true, syncs: true, keepsLog: true },
  ),
  links: [
    ['c1', 'db1'],
    ['db1', 'db2'],
    ['db1', 'db3'],
  ],
  messageSteps: [
    {
      label: 'sent-data-to-db-1',
      program: 'client',
      event: { kind: 'sent', packet: 'data', from: targetOf(clients), to: targetOf(servers) },
      nth: 1,
      isInsideHandler: false,
    },
    {
      label: 'synced-1',
      program: 'db',
      event: { kind: 'synced', of: targetOf(servers) },
      nth: 1,
      isInsideHandler: false,
      isBasic: true,
    },
    {
      label: 'sent-data-to-db-1',
      program: 'db',
      event: { kind: 'sent', packet: 'data', from: targetOf(servers), to: targetOf(servers) },
      nth: 1,
      isInsideHandler: false,
    },
    {
      label: 'sent-data-to-client-1',
      program: 'db',
      event: { kind: 'sent', packet: 'data', from: targetOf(servers), to: targetOf(clients) },
      nth: 1,
      isInsideHandler: true,
      isInFanOut: true,
      isBasic: true,
    },
  ],
  reconnectSteps: [
    {
      label: 'sent-data-to-db-1',
      program: 'client',
      event: { kind: 'sent', packet: 'data', from: targetOf(clients), to: targetOf(servers) },
      nth: 1,
      isInsideHandler: false,
    },
  ],
  bootSteps: [
    {
      label: 'renamed-1',
      program: 'db',
      event: { kind: 'renamed', of: targetOf(servers) },
      nth: 1,
      isInsideHandler: false,
    },
  ],
  keepsRoomsApart: true,
  timersUs: [1_000_000],
  maxBytes: 66_000,
};
