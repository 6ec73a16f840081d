# yaml-language-server: $schema=../../scenario.schema.json
name: reconnect-storm
summary: All clients lose their connection at once and return within milliseconds; the room must go on, and nobody may miss a message.
protocol: raft-chat
topology: { shards: 2, replicas: 3, gateways: 3, clients: 24, rooms: 3 }
settings: { page: 8, window: 32, cache: 8, maxNewConnections: 4 }
network: { latency: { client-server: mobile }, loss: 2%, duplicate: 2%, reorder: 3% }
workload: { broadcasts: 300, every: 10ms..20ms, membership: 20 }

# To read a whole room over a mobile link, eight messages at a time, can take more than the default ten seconds.
heal: { within: 30s }

faults:
  - { every: 700ms..1500ms, storm: clients, for: 200ms..600ms, jitter: 0ms..20ms, at-least: 2 }
  - { every: 900ms..1800ms, storm: clients, fraction: 70%, for: 1ms..20ms, jitter: 0ms..10ms }
  # All gateways lose their caches just when all clients ask for old messages.
  - { after: { observed: disconnected, of: c1 }, times: 3, wait: 0us..5ms, crash: gateways, restart: 50ms..200ms, at-least: 1 }

at-least: { storm: 3, disconnect: 50 }
sometimes: [connection-deferred, page-fetched]
