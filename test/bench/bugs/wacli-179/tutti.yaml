programs:
  server: { run: ./server.mjs, restart: 500ms, files: { /data/: "" } }
  producer: { run: ./producer.mjs, role: client, after: [server] }
  worker: { exec: exec installed/worker, role: client, after: [server], restart: 1s, env: { VERSION: buggy } }
topology: { rooms: [jobs] }
guarantees: { to: one, delivery: at-least-once }
chaos: everything
