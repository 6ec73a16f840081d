# yaml-language-server: $schema=../../../scenario.schema.json
name: socketio-streams
summary: Two Socket.IO servers share a Redis stream. After a restart of Redis, each continues at its offset.
programs:
  redis: { exec: redis-server --protected-mode no --appendonly yes --appendfsync always }
  server: { run: ./server.mjs, count: 2, balance: round-robin, after: [redis], env: { ADAPTER: streams } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
guarantees: { order: per-sender, delivery: at-least-once, persisted: false }
workload: { broadcasts: 30, every: 100ms }
heal: { within: 15s }
faults:
  - { at: 1500ms, crash: redis, restart: 500ms }
  - { at: 1800ms, partition: { between: [server2, redis] }, for: 1s }
