# yaml-language-server: $schema=../../../scenario.schema.json
name: etcd
summary: Three etcd servers keep every acknowledged message through a crash of one and a power loss of all.
programs:
  etcd:
    count: 3
    exec: >
      etcd --name $HOSTNAME --data-dir /data
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$HOSTNAME:2380
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$HOSTNAME:2379
      --initial-cluster etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
    ready: http://localhost:2379/health
  client: { run: ./client.mjs, role: client, count: 2, after: [etcd] }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 300ms }
faults:
  - { at: 3s, crash: etcd, restart: 500ms }
  - { at: 5s, power-loss: servers, restart: 500ms }
