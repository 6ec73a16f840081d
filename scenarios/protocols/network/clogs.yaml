# yaml-language-server: $schema=../../scenario.schema.json
name: clogs
summary: Links hold packets back and release them all at once; late packets must change nothing.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 0.5% }
workload: { broadcasts: 200, every: 10ms..20ms, reads: 20 }

faults:
  # The other replicas elect a new leader. Then all packets of the old one arrive.
  - { every: 1s..2s, clog: { isolate: leader }, for: 200ms..1s, at-least: 1 }
  - { every: 500ms..1s, clog: { from: gateway, to: clients }, for: 100ms..500ms }

at-least: { clog: 2, held: 50 }
sometimes: [duplicate-dropped]
