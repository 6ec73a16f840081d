/** The bugs that `npm run bugs` searches for, and how a finding is traced to each. */

import type { FaultClass } from '../../../src/scenario/index.ts';
import { blind } from './blind.ts';
import { callbacks } from './callbacks.ts';
import { checksOf } from './checks.ts';
import { ordinary } from './ordinary.ts';
import { unseen } from './unseen.ts';

export interface Bug {
  readonly name: string;
  /** The folder of its `tutti.yaml`. Default: the name. */
  readonly folder?: string;
  /** The public report. */
  readonly reference?: string;
  /** Values of `--set` that turn the bug on. */
  readonly buggy?: readonly string[];
  /** Values of `--set` that turn the bug off. A finding that remains with them has another cause. */
  readonly fixed?: readonly string[];
  /** The checks that the bug can fail. Default: all. */
  readonly checks?: readonly string[];
  /** With faults of another class, such a finding may have another cause. */
  readonly only?: readonly FaultClass[];
  /** The bug needs a fault of one of these classes. */
  readonly needs?: readonly FaultClass[];
}

export function folderOf(bug: Bug): string {
  return `test/bench/bugs/${bug.folder ?? bug.name}`;
}

/** Whether the catalogue allows this check and these fault classes for the bug. */
export function canCause(
  { checks, only, needs }: Pick<Bug, 'checks' | 'only' | 'needs'>,
  { check, faults }: { readonly check: string; readonly faults: readonly FaultClass[] },
): boolean {
  const fitsCheck = checks === undefined || checks.includes(check);
  const hasNoOtherFault = only === undefined || faults.every((name) => only.includes(name));
  const hasNeededFault = needs === undefined || faults.some((name) => needs.includes(name));
  return fitsCheck && hasNoOtherFault && hasNeededFault;
}

function fixedIn(...programs: string[]): string[] {
  return programs.map((program) => `programs.${program}.env.VERSION=fixed`);
}

/** These classes restart no server. */
const withoutRestarts: readonly FaultClass[] = ['network', 'disconnects'];

/** Public bugs of npm packages. */
const packages: readonly Bug[] = [
  {
    name: 'aedes-1060',
    reference: 'https://github.com/moscajs/aedes/issues/1060',
    fixed: fixedIn('server'),
    checks: checksOf('late', 'stall'),
    only: withoutRestarts,
  },
  {
    name: 'embedded-queue-53',
    reference: 'https://github.com/hajipy/embedded-queue/issues/53',
    checks: checksOf('duplicated'),
    only: [],
  },
  {
    name: 'hocuspocus-382',
    reference: 'https://github.com/ueberdosis/hocuspocus/issues/382',
    fixed: fixedIn('server'),
    checks: checksOf('lost', 'not-delivered'),
  },
  {
    name: 'telegraf-851',
    reference: 'https://github.com/telegraf/telegraf/issues/851',
    fixed: fixedIn('bot'),
    checks: checksOf('duplicated'),
    only: ['deploys'],
  },
  {
    name: 'eventsource-89',
    reference: 'https://github.com/EventSource/eventsource/issues/89',
    fixed: fixedIn('client'),
    checks: checksOf('duplicated'),
  },
  {
    name: 'eventsource-108',
    reference: 'https://github.com/EventSource/eventsource/issues/108',
    fixed: fixedIn('client'),
    checks: checksOf('altered'),
  },
  {
    name: 'mqtt-2015',
    reference: 'https://github.com/mqttjs/MQTT.js/issues/2015',
    fixed: fixedIn('client'),
    checks: checksOf('stall'),
  },
  {
    name: 'nedb-235',
    reference: 'https://github.com/louischatriot/nedb/issues/235',
    fixed: fixedIn('server'),
    checks: checksOf('lost', 'not-delivered'),
    needs: ['power-loss', 'posix-power-loss'],
  },
  {
    name: 'new-aedes-qos2',
    fixed: fixedIn('server'),
    checks: checksOf('duplicated', 'lost', 'not-delivered'),
    only: withoutRestarts,
  },
  { name: 'new-redis-recovery', checks: checksOf('not-delivered'), only: withoutRestarts },
  {
    name: 'sio-5258',
    reference: 'https://github.com/socketio/socket.io/issues/5258',
    fixed: fixedIn('client'),
    checks: checksOf('duplicated'),
  },
  {
    name: 'sio-5282',
    reference: 'https://github.com/socketio/socket.io/issues/5282',
    fixed: fixedIn('server'),
    checks: checksOf('not-delivered'),
  },
  {
    name: 'sio-5419',
    reference: 'https://github.com/socketio/socket.io/issues/5419',
    fixed: fixedIn('server'),
    checks: checksOf('duplicated'),
  },
  {
    name: 'trpc-2776',
    reference: 'https://github.com/trpc/trpc/issues/2776',
    fixed: fixedIn('client'),
    checks: checksOf('stall', 'not-delivered'),
  },
  {
    name: 'graphql-ws-99',
    reference: 'https://github.com/enisdenjo/graphql-ws/issues/99',
    fixed: fixedIn('client'),
    checks: checksOf('stall', 'not-delivered'),
  },
  {
    name: 'ioredis-1718',
    reference: 'https://github.com/redis/ioredis/issues/1718',
    fixed: fixedIn('client'),
    checks: checksOf('stall', 'not-delivered'),
  },
  {
    name: 'nats-376',
    reference: 'https://github.com/nats-io/nats.deno/pull/376',
    fixed: fixedIn('client'),
    checks: checksOf('stall', 'not-delivered', 'lost'),
  },
  {
    name: 'postgres-490',
    reference: 'https://github.com/porsager/postgres/issues/490',
    fixed: fixedIn('server'),
    checks: checksOf('stall', 'not-delivered', 'lost'),
  },
  {
    name: 'sio-1531',
    reference: 'https://github.com/socketio/socket.io-client/issues/1531',
    fixed: fixedIn('client'),
    checks: checksOf('lost', 'not-delivered'),
  },
  {
    name: 'sonic-boom-139',
    reference: 'https://github.com/pinojs/sonic-boom/issues/139',
    fixed: fixedIn('server'),
    checks: checksOf('stall'),
  },
];

/** Each differs from the variant `ok` in one place, so any finding that `ok` lacks counts. */
const planted: readonly Bug[] = [
  'async-gzip-order',
  'dedupe-forgotten',
  'dedupe-race',
  'drop-when-slow',
  'fsync-error-ignored',
  'no-dir-fsync',
  'no-fsync',
  'no-heartbeat',
  'no-reassembly',
  'rename-unsynced',
  'subscribe-gap-hash',
  'subscribe-gap-read',
  'subscribe-gap-timer',
  'torn-tail',
  'wrong-dir-fsync',
].map((name) => ({ name, folder: 'planted', buggy: variant(name), fixed: variant('ok') }));

function variant(name: string): string[] {
  return [`programs.server.env.VARIANT=${name}`, `programs.client.env.VARIANT=${name}`];
}

/** Mistakes that need a large value or a rare input. Each differs from the variant `ok` in one place. */
const limits: readonly Bug[] = [
  'clock-back-cursor',
  'leave-during-talk',
  'message-1000',
  'newline-or-quote',
  'rejoin',
  'restart-with-log-1m',
  'retention-1d',
  'rotate-at-10m',
  'same-text-twice',
  'session-expires-10m',
  'size-100k',
  'slow-consumer-8m',
].map((name) => ({
  name,
  folder: 'limits',
  buggy: [`programs.server.env.VARIANT=${name}`],
  fixed: ['programs.server.env.VARIANT=ok'],
}));

/** Mistakes with edits, deletions and removals. Each differs from the shipped team chat in one place. */
const changes: readonly Bug[] = Object.entries({
  'cached-members': 'TokenDanceLab/AgentHub/issues/78',
  'change-during-page': 'zulip/zulip-mobile/issues/5434',
  'create-finishes-last': 'mattermost/mattermost-mobile/pull/7290',
  'deleted-after-new-key': 'rocicorp/mono/pull/3587',
  'deleted-in-one-step': 'rocicorp/mono/pull/4282',
  'deletion-not-saved': 'status-im/status-app/issues/8658',
  'download-restores': 'chatmail/core/issues/6806',
  'own-messages-unread': 'johnsideserf/siggy/issues/484',
  'reconnect-rewinds': 'powersync-ja/powersync.dart/issues/253',
  'stale-row': 'electric-sql/electric/issues/3854',
  'stream-stays-open': 'open-webui/open-webui/issues/30242',
  'write-during-rebuild': 'electric-sql/electric/issues/4773',
}).map(([name, report]) => {
  const reference = `https://github.com/${report}`;
  return { name, folder: 'changes', reference, buggy: variant(name), fixed: variant('ok') };
});

/** Mistakes of web clients. Each differs from the page of the shipped web chat in one place. */
const pages: readonly Bug[] = Object.entries({
  'cache-keeps-deleted': 'Expensify/App/issues/7487',
  'gap-while-loading': 'jappix/jappix/issues/160',
  'hidden-tab-sleeps': 'stoatchat/for-web/issues/912',
  'no-catch-up': 'NodeBB/NodeBB/issues/12458',
  'older-below-newer': 'oxen-io/session-desktop/issues/1375',
  'own-messages-ignored': 'NodeBB/NodeBB/issues/213',
  'resent-after-reload': 'Expensify/App/pull/2703',
  'retry-with-new-key': 'element-hq/element-web/issues/10273',
}).map(([name, report]) => ({
  name,
  folder: 'pages',
  reference: `https://github.com/${report}`,
  buggy: [`programs.server.env.VARIANT=${name}`],
  fixed: ['programs.server.env.VARIANT=ok'],
}));

/** Bugs that need traffic or a fault in step with a timer of the programs. */
const timers: readonly Bug[] = [
  {
    name: 'bullmq-4585',
    reference: 'https://github.com/taskforcesh/bullmq/issues/4585',
    fixed: fixedIn('producer', 'worker'),
    checks: checksOf('stall', 'not-delivered', 'lost'),
  },
  {
    name: 'go-redis-3295',
    reference: 'https://github.com/redis/go-redis/pull/3295',
    fixed: fixedIn('client'),
  },
  { name: 'idle-close-race', checks: checksOf('lost', 'not-delivered') },
  { name: 'sequence-gap', checks: checksOf('lost', 'not-delivered') },
];

/** Public bugs of servers. Only the `written.yaml` of each folder ran before the first search. */
const servers: readonly Bug[] = [
  {
    name: 'etcd-14370',
    reference: 'https://github.com/etcd-io/etcd/issues/14370',
    fixed: fixedIn('etcd'),
    checks: checksOf('lost', 'not-delivered', 'out-of-order'),
  },
  {
    name: 'mosquitto-2604',
    reference: 'https://github.com/eclipse-mosquitto/mosquitto/issues/2604',
    fixed: fixedIn('edge'),
    checks: checksOf('lost', 'not-delivered'),
    needs: ['deploys'],
  },
  {
    name: 'nats-5729',
    reference: 'https://github.com/nats-io/nats-server/pull/5729',
    fixed: fixedIn('nats'),
    checks: checksOf('stall', 'lost'),
    needs: ['power-loss', 'posix-power-loss'],
  },
  {
    name: 'nats-5827',
    reference: 'https://github.com/nats-io/nats-server/pull/5827',
    fixed: fixedIn('nats'),
    checks: checksOf('lost'),
  },
  {
    name: 'nats-7643',
    reference: 'https://github.com/nats-io/nats-server/pull/7643',
    fixed: fixedIn('server'),
    checks: checksOf('stall', 'not-delivered'),
  },
  {
    name: 'redis-10737',
    reference: 'https://github.com/redis/redis/pull/10737',
    fixed: fixedIn('redis'),
    checks: checksOf('lost', 'not-delivered', 'stall'),
    needs: ['power-loss', 'posix-power-loss'],
  },
];

/** Public bugs of servers and drivers, three of them in replicated systems. */
const fresh: readonly Bug[] = [
  {
    name: 'etcd-14685',
    reference: 'https://github.com/etcd-io/etcd/pull/14685',
    fixed: fixedIn('etcd'),
    checks: checksOf('duplicated', 'not-delivered', 'out-of-order', 'stall'),
  },
  {
    name: 'ioredis-1589',
    reference: 'https://github.com/redis/ioredis/pull/1589',
    fixed: fixedIn('client'),
    checks: checksOf('stall', 'not-delivered', 'lost'),
  },
  {
    name: 'mosquitto-2609',
    reference: 'https://github.com/eclipse-mosquitto/mosquitto/issues/2609',
    fixed: fixedIn('broker'),
    checks: checksOf('stall', 'not-delivered'),
  },
  {
    name: 'nats-6469',
    reference: 'https://github.com/nats-io/nats-server/pull/6469',
    fixed: fixedIn('nats'),
    checks: checksOf('not-delivered', 'lost', 'stall'),
  },
  {
    name: 'nats-6716',
    reference: 'https://github.com/nats-io/nats-server/pull/6716',
    fixed: fixedIn('nats'),
    checks: checksOf('stall', 'not-delivered'),
  },
  {
    name: 'psycopg-962',
    reference: 'https://github.com/psycopg/psycopg/issues/962',
    fixed: fixedIn('client'),
    checks: checksOf('lost', 'not-delivered', 'stall'),
  },
];

type Section = 'tuned' | 'unseen' | 'blind' | 'callbacks';

/**
 * `chaos` is tuned on the bugs under `tuned`. Only the others show how well it generalizes. A group moves to
 * `tuned` once a change of `chaos` has used it.
 */
export const catalogue: Readonly<Record<Section, Readonly<Record<string, readonly Bug[]>>>> = {
  tuned: { packages, planted, limits, timers, servers, fresh, changes, pages, ordinary },
  unseen: { unseen },
  blind: { blind },
  callbacks: { callbacks },
};
