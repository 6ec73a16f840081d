name: etcd
summary: Three etcd servers keep every acknowledged message through crashes and power losses at random times.
programs:
  etcd:
    count: 3
    exec: >
      etcd --name $HOSTNAME --data-dir /data --heartbeat-interval 50 --election-timeout 300
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$HOSTNAME:2380
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$HOSTNAME:2379
      --initial-cluster etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
    ready: http://localhost:2379/health
  client: { run: ../../../../scenarios/examples/linux/etcd/client.mjs, role: client, count: 2, after: [etcd] }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 200ms }
faults:
  - { every: 1100ms..2s, until: 2100ms, crash: etcd, restart: 200ms }
  - { every: 2500ms..3800ms, until: 4s, power-loss: servers, restart: 200ms }
