summary: Socket.IO with retries and connection state recovery over a Redis stream, and a synced log if recovery fails.
programs:
  redis: { exec: sync; exec redis-server --protected-mode no --appendonly yes --appendfsync always, restart: 1s }
  server: { run: ./socketio-server.mjs, after: [redis], restart: 1s, files: { /data/: "" } }
  client: { run: ./socketio-client.mjs, role: client, count: 2, after: [server] }
guarantees: { delivery: at-least-once }
heal: { within: 1m }
chaos: [network, disconnects, deploys, crashes, power-loss, clocks]
