/** Public bugs on which the plan is not tuned. README.md describes them. */

import type { Bug } from './catalogue.ts';
import { checksOf } from './checks.ts';

export const unseen: readonly Bug[] = [
  {
    name: 'etcd-11651',
    reference: 'https://github.com/etcd-io/etcd/issues/11651',
    fixed: ['programs.etcd.env.VERSION=fixed'],
    checks: checksOf('lost', 'not-delivered', 'duplicated', 'out-of-order', 'stall'),
  },
  {
    name: 'etcd-15271',
    reference: 'https://github.com/etcd-io/etcd/issues/15271',
    fixed: ['programs.etcd.env.VERSION=fixed'],
    checks: checksOf('duplicated'),
  },
  {
    name: 'kombu-2007',
    reference: 'https://github.com/celery/kombu/pull/2007',
    fixed: ['programs.producer.env.VERSION=fixed', 'programs.worker.env.VERSION=fixed'],
    checks: checksOf('stall', 'not-delivered'),
  },
  {
    name: 'nats-6778',
    reference: 'https://github.com/nats-io/nats-server/pull/6778',
    fixed: ['programs.nats.env.VERSION=fixed'],
    checks: checksOf('not-delivered', 'lost', 'stall'),
  },
  {
    name: 'node-redis-3128',
    reference: 'https://github.com/redis/node-redis/pull/3128',
    fixed: ['programs.client.env.VERSION=fixed'],
    checks: checksOf('stall', 'not-delivered'),
  },
  {
    name: 'paho-24',
    reference: 'https://github.com/eclipse-paho/paho.mqtt.python/issues/24',
    fixed: ['programs.client.env.VERSION=fixed'],
    checks: checksOf('stall'),
  },
  {
    name: 'pysyncobj-202',
    reference: 'https://github.com/bakwc/PySyncObj/pull/202',
    fixed: ['programs.server.env.VERSION=fixed'],
    checks: checksOf('lost', 'not-delivered', 'duplicated', 'out-of-order'),
  },
  {
    name: 'redis-14794',
    reference: 'https://github.com/redis/redis/pull/14794',
    fixed: ['programs.redis.env.VERSION=fixed'],
    checks: checksOf('duplicated'),
  },
];
