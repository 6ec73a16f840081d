# yaml-language-server: $schema=../../../scenario.schema.json
name: redis-always
summary: Redis syncs its log before each reply, and keeps every acknowledged message through a power loss.
programs:
  redis: { exec: redis-server --protected-mode no --appendonly yes --appendfsync always }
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
