# yaml-language-server: $schema=../scenario.schema.json
name: socketio-restart
summary: The server of a plain Socket.IO chat restarts. Who reconnects late misses what was said meanwhile.
programs:
  server: { run: ./socketio/plain.js }
  client: { run: ./socketio/client.js, count: 3, role: client }
guarantees: { history: none }
topology: { rooms: 1 }
workload: { broadcasts: 20, every: 100ms }
faults:
  - { at: 1s, crash: server, restart: 200ms }
expect: { violated: [not-delivered, stuck] }
