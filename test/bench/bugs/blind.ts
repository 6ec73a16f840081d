/** Public bugs that were chosen without a search. README.md describes them. */

import type { Bug } from './catalogue.ts';
import { checksOf } from './checks.ts';

export const blind: readonly Bug[] = [
  {
    name: 'aiohttp-7859',
    reference: 'https://github.com/aio-libs/aiohttp/issues/7859',
    fixed: ['programs.server.env.VERSION=fixed'],
    checks: checksOf('out-of-order', 'altered', 'duplicated', 'lost', 'not-delivered'),
  },
  {
    name: 'dramatiq-207',
    reference: 'https://github.com/Bogdanp/dramatiq/issues/207',
    fixed: ['programs.worker.env.VERSION=fixed'],
    checks: checksOf('stall', 'not-delivered'),
  },
  {
    name: 'jsonl-db-189',
    reference: 'https://github.com/AlCalzone/jsonl-db/pull/189',
    fixed: ['programs.server.env.VERSION=fixed'],
    checks: checksOf('lost', 'not-delivered', 'stall'),
  },
  {
    name: 'mochi-183',
    reference: 'https://github.com/mochi-mqtt/server/pull/183',
    fixed: ['programs.broker.env.VERSION=fixed'],
    checks: checksOf('stall', 'not-delivered', 'lost'),
  },
  {
    name: 'r3labs-sse-67',
    reference: 'https://github.com/r3labs/sse/pull/67',
    fixed: ['programs.server.env.VERSION=fixed'],
    checks: checksOf('duplicated', 'lost', 'not-delivered'),
  },
  {
    name: 'sharedb-327',
    reference: 'https://github.com/share/sharedb/pull/327',
    fixed: ['programs.client.env.VERSION=fixed'],
    checks: checksOf('lost', 'not-delivered'),
  },
];
