# yaml-language-server: $schema=../../scenario.schema.json
name: slow-nodes
summary: Replicas, gateways and clients take milliseconds for each packet, so that packets queue; slow nodes delay messages and lose none.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 1%, duplicate: 1%, reorder: 1% }
disk: { latency: hdd, sector: 64B }
workload: { broadcasts: 200, every: 5ms..15ms, reads: 20 }

faults:
  # Slower than packets arrive: queues grow, and answers come after the sender has given up.
  - { every: 400ms..800ms, slow: replica, cost: 1ms..20ms, for: 200ms..1s, at-least: 2 }
  - { every: 500ms..1s, slow: gateway, cost: 1ms..10ms, for: 200ms..800ms, at-least: 1 }
  - { every: 1s..2s, slow: client, cost: 5ms..50ms, for: 500ms..2s }
  # A slow leader that loses power also loses its queue.
  - { every: 1s..2s, power-loss: leader, restart: 10ms..200ms, at-least: 1 }

at-least: { slow: 3 }
