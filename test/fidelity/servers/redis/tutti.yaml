name: redis
summary: Redis keeps every acknowledged message through crashes and power losses, also while a child rewrites its log.
programs:
  redis:
    # After a crash, Redis does not sync the log that it loads. See ../README.md.
    exec: >
      sync; exec redis-server --protected-mode no --requirepass secret
      --appendonly yes --appendfsync $FSYNC --auto-aof-rewrite-min-size 1kb
    env: { FSYNC: always }
    restart: 1s
  client:
    run: ../../../../scenarios/clients/redis.mjs
    role: client
    count: 2
    after: [redis]
    env: { SERVER: "redis://:secret@redis" }
topology: { rooms: [general] }
# Syncs are slow, so that power losses often interrupt one.
disk: { latency: { p50: 20ms, p90: 30ms, p99: 40ms, max: 50ms } }
workload: { broadcasts: 60, every: 100ms }
faults:
  - { every: 1s..3s, crash: redis, restart: 200ms }
  - { every: 1s..2500ms, power-loss: redis, restart: 200ms }
