programs:
  redis:
    exec: redis-server --protected-mode no --appendonly yes --appendfsync always
    restart: 1s
  client: { run: ./client.mjs, role: client, count: 2, after: [redis], env: { VERSION: buggy } }
topology: { rooms: [general] }
chaos: [network, disconnects, deploys, crashes, power-loss, clocks]
