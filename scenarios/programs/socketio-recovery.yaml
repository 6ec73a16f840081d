# yaml-language-server: $schema=../scenario.schema.json
name: socketio-recovery
summary: Socket.IO recovers what clients miss while they are cut off, but not before their first message.
seed: 2
programs:
  server: { run: ./socketio/plain.js, env: { RECOVERY: 'yes' } }
  client: { run: ./socketio/client.js, count: 3, role: client }
guarantees: { history: none }
topology: { rooms: 1 }
# Only c1 talks, so nothing that is said can be lost on its way to the server.
workload: { broadcasts: 10, every: 10s, senders: [c1] }
faults:
  - { every: 5s..60s, partition: { isolate: c2 }, for: 25s..50s }
  - { every: 5s..60s, partition: { isolate: c3 }, for: 25s..50s }
expect: not-delivered
