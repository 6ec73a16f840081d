programs:
  etcd:
    count: 3
    exec: >
      exec installed/$VERSION/etcd --name $HOSTNAME --data-dir /data
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$HOSTNAME:2380
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$HOSTNAME:2379
      --initial-cluster etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
    ready: http://localhost:2379/health
    restart: 1s
    commands: { defragment: "curl -fsS -d {} http://localhost:2379/v3/maintenance/defragment" }
    env: { VERSION: buggy }
  client: { run: ../../../../scenarios/examples/linux/etcd/client.mjs, role: client, count: 2, after: [etcd] }
topology: { rooms: [general] }
chaos: everything
