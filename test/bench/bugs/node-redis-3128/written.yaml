programs:
  redis:
    exec: redis-server --protected-mode no --appendonly yes --appendfsync always
    restart: 1s
  client: { run: ./client.mjs, role: client, count: 2, after: [redis], env: { VERSION: buggy } }
topology: { rooms: [general] }
heal: { within: 20s }
workload: { broadcasts: 8, every: 1s }
faults:
  - { at: 1200ms, crash: redis, restart: 500ms }
  # The kernel accepts the next connection, and Redis ends before it answers the handshake.
  - { at: 1710ms, pause: redis, for: 3s }
  - { at: 4500ms, crash: redis, restart: 500ms }
