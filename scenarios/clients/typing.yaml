# yaml-language-server: $schema=../scenario.schema.json
name: typing
summary: People see who is typing and who is online, while packets get lost and leaders crash; no message may wait for these signals.
protocol: rooms
topology: { shards: 1, replicas: 3, gateways: 3, clients: 12, rooms: 2 }
settings: { signals: 8 }
network: { latency: zone, loss: 10%, duplicate: 3%, reorder: 3% }
workload: { broadcasts: 300, every: 5ms..15ms }

operations:
  - { at: 300ms, node: c1, command: typing, arguments: { room: general } }
  - { at: 300ms, node: c2, command: typing, arguments: { room: general } }
  - { at: 300ms, node: c3, command: typing, arguments: { room: general } }
  - { at: 700ms, node: c4, command: presence, arguments: { room: general } }
  - { at: 1100ms, node: c5, command: typing, arguments: { room: general } }
  - { at: 1500ms, node: c6, command: presence, arguments: { room: general } }
  - { at: 1900ms, node: c7, command: typing, arguments: { room: general } }
  - { at: 2300ms, node: c8, command: presence, arguments: { room: general } }

faults:
  - { every: 400ms..900ms, crash: leader, restart: 50ms..300ms }
  - { every: 200ms..600ms, disconnect: client, for: 50ms..300ms }

sometimes: [typing-shown, presence-shown, signal-dropped]
