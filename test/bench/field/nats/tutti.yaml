name: nats
summary: A JetStream stream with three replicas that sync before they acknowledge.
programs:
  nats:
    exec: nats-server -c nats.conf --name $HOSTNAME
    count: 3
    restart: 1s
    files:
      nats.conf: |
        jetstream { store_dir: /data, max_memory_store: 64MB, max_file_store: 1GB, sync_interval: always }
        cluster { name: chat, port: 6222, routes: [nats://nats1:6222, nats://nats2:6222, nats://nats3:6222] }
  client:
    run: ../../../../scenarios/clients/nats.mjs
    role: client
    count: 2
    after: [nats]
    env: { SERVER: "nats://nats1,nats://nats2,nats://nats3" }
topology: { rooms: [general] }
heal: { within: 1m }
chaos: everything
