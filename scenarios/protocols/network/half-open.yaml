# yaml-language-server: $schema=../../scenario.schema.json
name: half-open
summary: The link of a client dies in one direction; the client must notice, connect again and miss nothing.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 1% }
workload: { broadcasts: 300, every: 10ms..20ms }

faults:
  - { every: 400ms..1s, partition: { from: client, to: servers }, for: 300ms..3s, at-least: 2 }
  - { every: 400ms..1s, partition: { from: servers, to: client }, for: 300ms..3s, at-least: 2 }
  - { every: 500ms..1s, partition: { from: gateway, to: client }, for: 300ms..2s }
