programs:
  nats:
    exec: exec installed/$VERSION/nats-server -c nats.conf --name $HOSTNAME
    count: 3
    restart: 1s
    env: { VERSION: buggy }
  producer: { run: ./producer.mjs, role: client, after: [nats] }
  worker: { run: ./worker.mjs, role: client, count: 2, after: [nats] }
topology: { rooms: [jobs] }
guarantees: { to: one, delivery: at-least-once }
# The seed decides which servers lead, and to which server each worker connects.
seed: 10
heal: { within: 30s }
operations: [{ at: 8s, client: producer1, broadcast: jobs, count: 4, every: 10ms }]
faults:
  - { at: 5s, pause: worker1, for: 4s }
  - { at: 5s, pause: worker2, for: 5s }
  # nats2 leads the consumer, and worker2 is connected to it.
  - { at: 8900ms, partition: { from: nats2, to: [nats1, nats3] }, for: 4s }
  - { at: 10500ms, crash: nats2, restart: 20s }
  - { at: 10500ms, crash: worker1, restart: 15s }
