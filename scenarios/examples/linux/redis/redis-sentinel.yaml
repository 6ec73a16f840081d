# yaml-language-server: $schema=../../../scenario.schema.json
name: redis-sentinel
summary: A primary that is cut off still acknowledges writes. Sentinel promotes the replica, and these writes are lost.
programs:
  primary: { exec: redis-server --protected-mode no --repl-diskless-sync-delay 0 }
  standby: { exec: redis-server --protected-mode no --repl-diskless-sync-delay 0 --replicaof primary 6379, after: [primary] }
  sentinel:
    exec: redis-server sentinel.conf --sentinel
    count: 3
    after: [standby]
    files:
      sentinel.conf: |
        sentinel resolve-hostnames yes
        sentinel monitor chat primary 6379 2
        sentinel down-after-milliseconds chat 1000
        sentinel failover-timeout chat 2000
  client:
    run: ../../../clients/redis.mjs
    role: client
    count: 2
    after: [sentinel]
    env: { SERVER: 'redis://sentinel', SENTINEL_MASTER: chat }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 700ms, senders: [c1] }
heal: { within: 15s }
faults:
  - { at: 11s, partition: { isolate: [primary, c1] }, for: 7s }
expect: lost
