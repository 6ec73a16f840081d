# yaml-language-server: $schema=../../../scenario.schema.json
name: bullmq
summary: A BullMQ queue completes every acknowledged job at least once, while a worker and Redis crash.
programs:
  redis: { exec: redis-server --protected-mode no --appendonly yes --appendfsync always }
  client: { run: ./client.mjs, role: client, count: 2, after: [redis], addons: [msgpackr-extract] }
topology: { rooms: [general] }
guarantees: { to: one, delivery: at-least-once }
workload: { broadcasts: 20, every: 150ms }
faults:
  - { at: 1s, crash: client, restart: 300ms }
  - { at: 2s, crash: redis, restart: 300ms }
