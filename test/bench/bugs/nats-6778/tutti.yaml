programs:
  nats:
    exec: exec installed/$VERSION/nats-server -c nats.conf
    restart: 1s
    env: { VERSION: buggy }
  producer: { run: ./producer.mjs, role: client, after: [nats] }
  worker: { run: ./worker.mjs, role: client, count: 2, after: [nats] }
topology: { rooms: [jobs] }
guarantees: { to: one, delivery: at-least-once }
chaos: [network, disconnects, deploys, crashes, clocks]
