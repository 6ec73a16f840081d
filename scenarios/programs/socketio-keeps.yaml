# yaml-language-server: $schema=../scenario.schema.json
name: socketio-keeps
summary: The same chat with an id for each message loses and repeats nothing, while its server loses power and its clients are cut off.
programs:
  server: { run: ./socketio/stored.js, env: { IDS: 'yes' } }
  client: { run: ./socketio/patient-client.js, count: 3, role: client }
topology: { rooms: 1 }
workload: { broadcasts: 20, every: 500ms }
network: { loss: 1% }
faults:
  - { every: 1s..4s, power-loss: server, restart: 200ms }
  - { every: 2s..8s, partition: { isolate: client }, for: 1s..5s }
