name: split-brain
summary: One follower loses power, forgets an acknowledged message, and forms a majority with a follower that never had it.
programs:
  nats:
    exec: |
      (sleep 2.5; sync) &
      sleep 0.0${HOSTNAME#nats}
      exec nats-server -c nats.conf --name $HOSTNAME
    count: 3
    env: { SYNC: 120s }
  client: { run: ./client.mjs, role: client, count: 1, after: [nats] }
topology: { rooms: [general] }
workload: { broadcasts: 4, every: 1s, size: 500B }
heal: { within: 30s }
faults:
  - { at: 2700ms, partition: { between: [nats1, nats3] }, for: 12s }
  - { at: 3500ms, partition: { between: [nats1, nats2] }, for: 11s }
  - { at: 3600ms, power-loss: nats2, restart: 300ms }
