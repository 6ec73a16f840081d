/** Public bugs on which the plan is not tuned. README.md describes them. */
import type { Bug } from './catalogue.ts';

export const unseen: readonly Bug[] = [
  {
    name: 'etcd-11651',
    reference: 'https://github.com/etcd-io/etcd/issues/11651',
    fixed: ['programs.etcd.env.VERSION=fixed'],
    kinds: ['lost', 'not-delivered', 'duplicated', 'out-of-order', 'stuck'],
  },
  {
    name: 'etcd-15271',
    reference: 'https://github.com/etcd-io/etcd/issues/15271',
    fixed: ['programs.etcd.env.VERSION=fixed'],
    kinds: ['duplicated'],
  },
  {
    name: 'kombu-2007',
    reference: 'https://github.com/celery/kombu/pull/2007',
    fixed: ['programs.producer.env.VERSION=fixed', 'programs.worker.env.VERSION=fixed'],
    kinds: ['stuck', 'not-delivered'],
  },
  {
    name: 'nats-6778',
    reference: 'https://github.com/nats-io/nats-server/pull/6778',
    fixed: ['programs.nats.env.VERSION=fixed'],
    kinds: ['not-delivered', 'lost', 'stuck'],
  },
  {
    name: 'node-redis-3128',
    reference: 'https://github.com/redis/node-redis/pull/3128',
    fixed: ['programs.client.env.VERSION=fixed'],
    kinds: ['stuck', 'not-delivered'],
  },
  {
    name: 'paho-24',
    reference: 'https://github.com/eclipse-paho/paho.mqtt.python/issues/24',
    fixed: ['programs.client.env.VERSION=fixed'],
    kinds: ['stuck'],
  },
  {
    name: 'pysyncobj-202',
    reference: 'https://github.com/bakwc/PySyncObj/pull/202',
    fixed: ['programs.server.env.VERSION=fixed'],
    kinds: ['lost', 'not-delivered', 'duplicated', 'out-of-order'],
  },
  {
    name: 'redis-14794',
    reference: 'https://github.com/redis/redis/pull/14794',
    fixed: ['programs.redis.env.VERSION=fixed'],
    kinds: ['duplicated'],
  },
];
