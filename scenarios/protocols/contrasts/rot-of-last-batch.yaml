# yaml-language-server: $schema=../../scenario.schema.json
name: rot-of-last-batch
seed: 7
summary: Expected to fail. The last synced write of the only replica rots, which looks like a torn write that nobody was promised.
protocol: raft-chat
topology: { shards: 1, replicas: 1, gateways: 1, clients: 6, rooms: 1 }
network: { latency: zone }
disk: { sector: 64B }
workload: { broadcasts: 20, every: 20ms..40ms, senders: [c1], size: 1KiB..2KiB }

faults:
  # Right after the first message, while the last write is most of the disk.
  - { after: { observed: delivered }, rot: replica, exempt: nothing, at-least: 1 }
  - { after: { observed: delivered }, wait: 5ms, power-loss: replica, restart: 20ms, at-least: 1 }

at-least: { rot-of-last-batch: { count: 1, of: 50% } }
expect: { violated: [persisted] }
