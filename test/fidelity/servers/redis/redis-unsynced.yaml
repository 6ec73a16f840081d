name: redis-unsynced
summary: Redis does not sync its log, so a power loss takes acknowledged messages.
programs:
  redis: { exec: redis-server --protected-mode no --appendonly yes --appendfsync no }
  client:
    run: ../../../../scenarios/clients/redis.mjs
    role: client
    count: 2
    after: [redis]
    env: { SERVER: "redis://redis" }
topology: { rooms: [general] }
workload: { broadcasts: 60, every: 100ms }
faults:
  - { every: 1s..3s, crash: redis, restart: 200ms }
  - { every: 1s..2500ms, power-loss: redis, restart: 200ms }
heal: { within: 5s }
expect: lost
