# yaml-language-server: $schema=../../../scenario.schema.json
name: redis-everysec
summary: Redis syncs its log once a second, so a power loss takes acknowledged messages.
programs:
  # With `--appendfsync always`, nothing is lost.
  redis:
    exec: redis-server --protected-mode no --appendonly yes --appendfsync everysec
    restart: 1s
  client:
    run: ../../../clients/redis.mjs
    role: client
    count: 2
    after: [redis]
    env: { SERVER: 'redis://redis' }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 100ms }
heal: { within: 15s }
faults:
  - { at: 1900ms, power-loss: redis, restart: 300ms }
# With some seeds, the unsynced data survives.
seed: 3
expect: lost
