programs:
  nats: { exec: exec installed/$VERSION/nats-server -c nats.conf, restart: 1s, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [nats] }
topology: { rooms: [general] }
chaos: everything
