# yaml-language-server: $schema=../scenario.schema.json
name: chat-server
summary: A small chat server loses power while people talk; no message that it has acknowledged or shown may be lost.
protocol: chat-server
topology: { clients: 6, rooms: 2 }
network: { latency: zone, loss: 1% }
workload: { broadcasts: 100, every: 10ms..20ms, reads: 10 }

# A slow disk always has something that is written and not yet synced.
disk: { latency: hdd }

faults:
  - { every: 100ms..300ms, power-loss: server, restart: 20ms..100ms, at-least: 3 }
