name: nats
summary: Three NATS servers keep every acknowledged message through a crash of one and a power loss of all.
programs:
  nats:
    exec: nats-server -c nats.conf --name $HOSTNAME
    count: 3
    env: { SYNC: always }
    restart: 1s
    files:
      nats.conf: |
        jetstream { store_dir: /data, max_memory_store: 64MB, max_file_store: 1GB, sync_interval: $SYNC }
        cluster { name: chat, port: 6222, routes: [nats://nats1:6222, nats://nats2:6222, nats://nats3:6222] }
  client:
    run: ../../../../scenarios/clients/nats.mjs
    role: client
    count: 2
    after: [nats]
    env: { SERVER: "nats://nats1,nats://nats2,nats://nats3" }
topology: { rooms: [general] }
workload: { broadcasts: 16, every: 500ms }
faults:
  - { every: 2100ms..4s, until: 4s, crash: nats, restart: 300ms }
  - { at: 7s, power-loss: [nats1, nats2, nats3], restart: 300ms }
