programs:
  broker: { exec: exec installed/$VERSION, restart: 1s, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [broker] }
topology: { rooms: [general] }
guarantees: { to: connected, order: per-sender }
chaos: everything
