programs:
  nats:
    exec: exec installed/$VERSION/nats-server -c nats.conf --name $HOSTNAME
    count: 3
    restart: 1s
    env: { VERSION: buggy }
  client: { run: ./client.mjs, role: client, count: 2, after: [nats] }
topology: { rooms: [general] }
heal: { within: 20s }
workload: { broadcasts: 2, every: 1s }
operations: [{ at: 2500ms, client: c1, broadcast: general }, { at: 2500ms, client: c2, broadcast: general }]
faults:
  - { at: 2200ms, partition: { between: [nats1, nats2] }, for: 4s }
  - { at: 2200ms, partition: { between: [nats1, nats3] }, for: 4s }
  - { at: 2200ms, partition: { between: [nats2, nats3] }, for: 4s }
  - { at: 5500ms, crash: nats1, restart: 10s }
