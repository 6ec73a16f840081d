# yaml-language-server: $schema=../scenario.schema.json
name: typing
summary: People see who is typing and who is online, while packets get lost and leaders crash; no message may wait for these signals.
protocol: rooms
topology: { shards: 1, replicas: 3, gateways: 3, clients: 12, rooms: 2 }
settings: { signals: 25 }
network: { latency: zone, loss: 10%, duplicate: 3%, reorder: 3% }
workload: { broadcasts: 300, every: 5ms..15ms, typing: 300, presence: 60 }

operations:
  - { at: 50ms, client: c2, typing: general }
  - { at: 50ms, client: c3, presence: general }

faults:
  - { every: 400ms..900ms, crash: leader, restart: 50ms..300ms }
  - { every: 200ms..600ms, disconnect: client, for: 50ms..300ms }

sometimes: [typing-shown, presence-shown, signal-dropped]
