# yaml-language-server: $schema=../../../scenario.schema.json
name: socketio-pubsub
summary: Two Socket.IO servers share Redis pub/sub. After a restart of Redis, one publishes before the other has subscribed again.
programs:
  redis: { exec: redis-server --protected-mode no --appendonly yes --appendfsync always }
  # With `ADAPTER: streams`, nothing is lost.
  server: { run: ./server.mjs, count: 2, balance: round-robin, after: [redis], env: { ADAPTER: pubsub } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
guarantees: { order: per-sender, delivery: at-least-once, persisted: false }
workload: { broadcasts: 30, every: 100ms }
heal: { within: 15s }
faults:
  - { at: 1500ms, crash: redis, restart: 500ms }
  - { at: 1800ms, partition: { between: [server2, redis] }, for: 1s }
expect: lost
