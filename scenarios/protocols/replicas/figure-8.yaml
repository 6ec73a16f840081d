# yaml-language-server: $schema=../../scenario.schema.json
name: figure-8
summary: Leaders lose power one after the other, with entries that few replicas have (figure 8 of the Raft paper); no committed message may be lost.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 1, clients: 6, rooms: 1 }
network: { latency: zone, loss: 2%, reorder: 2% }
disk: { latency: ssd }
workload: { broadcasts: 200, every: 5ms..20ms, reads: 10 }

# One entry per packet, and one packet at a time, so that a new leader first sends an entry of the old one.
settings: { append: 1, pipeline: 1, electionUs: 60000, heartbeatUs: 10000 }

faults:
  # The leader writes entries that no other replica gets,
  - { every: 150ms..400ms, partition: { from: leader, to: replicas }, for: 20ms..200ms, at-least: 1 }
  # and loses power when its term has just begun.
  - { after: { observed: becameLeader }, times: 60, wait: 0us..30ms, power-loss: it, restart: 1ms..300ms }
  - { every: 200ms..500ms, power-loss: replicas, restart: 1ms..100ms }
  - { every: 100ms..300ms, power-loss: leader, restart: 20ms..300ms }

sometimes: [committed-for-predecessor, divergent-tail-cut, stale-candidate-refused]
