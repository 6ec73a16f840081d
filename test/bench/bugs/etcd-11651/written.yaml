programs:
  etcd:
    count: 3
    exec: >
      exec installed/$VERSION/bin/etcd --name $HOSTNAME --data-dir /data --bcrypt-cost 4
      --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls http://$HOSTNAME:2380
      --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://$HOSTNAME:2379
      --initial-cluster etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
    ready: http://localhost:2379/health
    restart: 1s
    commands: { grant: "sh grant.sh --user root:secret" }
    env: { VERSION: buggy }
  users: { exec: sh -e users.sh, after: [etcd], reliable: true, env: { VERSION: fixed } }
  client: { run: ./client.mjs, role: client, count: 2, after: { users: completed } }
topology: { rooms: [general] }
heal: { within: 15s }
operations:
  - { at: 300ms, client: c1, broadcast: general, count: 2 }
  - { at: 1s, node: etcd1, command: grant }
  - { at: 5s, client: c1, broadcast: general, count: 5, every: 300ms }
  - { at: 5s, client: c2, broadcast: general, count: 5, every: 300ms }
faults:
  - { at: 2s, crash: etcd2, restart: 500ms }
