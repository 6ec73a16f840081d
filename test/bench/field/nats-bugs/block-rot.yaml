name: block-rot
seed: 24
summary: A byte rots on one follower. The follower restarts, becomes the leader, and lacks acknowledged messages.
programs:
  nats:
    exec: |
      (sleep 2.5; sync) &
      sleep 0.0${HOSTNAME#nats}
      exec nats-server -c nats.conf --name $HOSTNAME
    count: 3
    env: { SYNC: always }
  client:
    run: ./client.mjs
    role: client
    count: 1
    after: [nats]
    # This limit gives blocks of 32 kB, with one message each. The run stays below the limit.
    env: { READ_FROM: nats3, STREAM: '{ "max_bytes": 120000 }' }
topology: { rooms: [general] }
workload: { broadcasts: 4, every: 1s, size: 20000B }
heal: { within: 30s }
faults:
  - { at: 4400ms, rot: nats3, exempt: nothing }
  - { at: 4500ms, power-loss: nats3, restart: 300ms }
