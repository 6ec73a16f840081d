programs:
  redis: { exec: redis-server --protected-mode no --save '', restart: 500ms }
  server: { run: ./server.mjs, after: [redis], restart: 500ms, files: { /data/: "" } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
chaos: [network, disconnects, deploys, crashes, power-loss, clocks]
