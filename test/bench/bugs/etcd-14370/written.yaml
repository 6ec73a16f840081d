programs:
  etcd:
    exec: >
      exec installed/$VERSION/bin/etcd --data-dir /data
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379
    # The client knows three servers.
    aliases: [etcd1, etcd2, etcd3]
    restart: 1s
    env: { VERSION: buggy }
  client: { run: ../../../../scenarios/examples/linux/etcd/client.mjs, role: client, count: 2, after: [etcd] }
topology: { rooms: [general] }
workload: { broadcasts: 6, every: 500ms, senders: [c1] }
faults:
  - { from: 1100ms, after: { wrote: etcd }, power-loss: etcd, restart: 500ms }
