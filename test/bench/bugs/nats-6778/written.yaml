programs:
  nats:
    exec: exec installed/$VERSION/nats-server -c nats.conf
    restart: 1s
    env: { VERSION: buggy }
  producer: { run: ./producer.mjs, role: client, after: [nats] }
  worker: { run: ./worker.mjs, role: client, count: 2, after: [nats] }
topology: { rooms: [jobs] }
guarantees: { to: one, delivery: at-least-once }
heal: { within: 20s }
operations:
  - { at: 500ms, client: producer1, broadcast: jobs, count: 2, every: 500ms }
  - { at: 5s, client: producer1, broadcast: jobs, count: 2 }
faults:
  # The second job is acknowledged. NATS has removed its only block, and has not created the next one.
  - { after: { removed: nats }, from: 1s, crash: it, restart: 500ms }
