# yaml-language-server: $schema=../../scenario.schema.json
name: first-message
summary: A client disconnects each time before its first message arrives; in the end it must still get every message.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 6, rooms: { general: { members: 3 }, random: {} } }
settings: { page: 1, window: 1, cache: 2 }
network: { latency: zone, loss: 1%, reorder: 2% }
workload: { broadcasts: 200, every: 5ms..15ms, membership: 60 }

faults:
  - { after: { observed: connected, of: c1 }, times: 40, wait: 0us..1ms, disconnect: c1, for: 20ms..80ms, at-least: 5 }
  - { after: { observed: connected, of: c2 }, times: 20, wait: 0us..5ms, crash: { gateway-of: it }, restart: 5ms..50ms }
  - { every: 200ms..500ms, disconnect: client, for: 1ms..50ms }
