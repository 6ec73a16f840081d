import type { KnownNames } from '../../../src/scenario/index.ts';

/** Two protocols that know different words, and programs. */
export const names: KnownNames = {
  findings: ['lost', 'threw'],
  protocols: new Map([
    [
      'chat-server',
      {
        commands: { gateway: ['move', 'create'], replica: ['x', 'add', 'move-room'] },
        sometimes: ['resumed', 'gap-filled'],
        settings: new Map([
          ['page', { min: 1, max: 100 }],
          ['window', { min: 1, max: 1_000 }],
        ]),
        mutants: ['forgets'],
      },
    ],
    ['newsfeed', { commands: {}, sometimes: [], settings: new Map([['window', { min: 5, max: 10 }]]), mutants: [] }],
  ]),
  properties: ['ordered', 'exactly-once', 'all-or-nothing', 'persisted'],
  counters: ['drop', 'crash', 'lost-sector'],
};

/** The least that a scenario file has. */
export const head = 'summary: It works.\nprotocol: chat-server\n';
