programs:
  server: { exec: exec installed/$VERSION/nats-server -c nats.conf, restart: 1s, env: { VERSION: buggy } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
guarantees: { to: subscribed, delivery: at-least-once, order: none }
chaos: [network, disconnects, deploys, crashes, clocks]
