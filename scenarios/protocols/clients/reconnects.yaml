# yaml-language-server: $schema=../../scenario.schema.json
name: reconnects
summary: Clients lose their connection and broadcast while they are offline; each message must arrive once they are back.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 1%, duplicate: 1%, reorder: 2% }
workload: { broadcasts: 200, every: 10ms..20ms }

# A client that is away for a second misses more than a page, and more than a gateway keeps in memory.
settings: { page: 2, window: 3, cache: 4 }

faults:
  - { every: 100ms..300ms, disconnect: client, for: 200ms..1s, at-least: 5 }
  # A crash takes all that a client knew. It comes back as another session.
  - { every: 500ms..1s, crash: client, restart: 50ms..300ms, at-least: 1 }

# c2 leaves before it has seen a message, and speaks while it is away.
operations:
  - { at: 1ms, disconnect: c2 }
  - { at: 500ms, client: c2, broadcast: general, text: said while offline }
  - { at: 510ms, client: c2, broadcast: general, text: and again }
  - { at: 1200ms, connect: c2 }

sometimes: [page-fetched]
