summary: A JetStream stream with three replicas that sync before they confirm. Clients retry with a message id.
programs:
  nats: { exec: nats-server -c nats.conf --name $HOSTNAME, count: 3, restart: 1s }
  client:
    run: ../../../scenarios/libraries/clients/nats.mjs
    role: client
    count: 2
    after: [nats]
    env: { SERVER: "nats://nats1,nats://nats2,nats://nats3" }
topology: { rooms: [general] }
heal: { within: 1m }
chaos: everything
