programs:
  etcd:
    count: 3
    exec: exec installed/$VERSION
    ready: http://localhost:2379/health
    restart: 1s
    env: { VERSION: buggy }
  client: { run: ./client.mjs, role: client, count: 3, after: [etcd] }
topology: { rooms: [general] }
heal: { within: 30s }
operations:
  - { at: 300ms, client: c1, broadcast: general, count: 2 }
  - { at: 2s, client: c1, broadcast: general, count: 12 }
faults:
  # A client watches etcd3, which catches up with a snapshot.
  - { at: 1s, partition: { between: [etcd3, [etcd1, etcd2]] }, for: 15s }
  # Otherwise TCP retransmits the missing entries.
  - { at: 13s, power-loss: [etcd1, etcd2], restart: 500ms }
