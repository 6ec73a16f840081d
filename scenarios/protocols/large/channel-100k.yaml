# yaml-language-server: $schema=../../scenario.schema.json
name: channel-100k
summary: 100,000 people share a room that loses its channel server and a gateway, and whose database loses power; 90% of the deliveries must take at most 500 ms.
protocol: channel-servers
large: true
topology:
  tiers: { web: 4, channel: 3 }
  gateways: 50
  clients: 100000
  rooms: 1
  # Packets per second. A gateway needs 60 ms to send one batch to its 2,000 members.
  capacity: { gateway: 33000, channel: 33000, web: 10000, database: 5000, ring: 33000 }
# The 500 ms must hold the failover of a channel server (5 heartbeats), a batch, its fan-out and the way to the client.
settings: { heartbeatUs: 25000, batchUs: 150000, pingUs: 5000000, retryUs: 400000 }
network:
  latency:
    client-server: { min: 10ms, p50: 30ms, p90: 60ms, p99: 90ms, max: 120ms }
    server-server: zone
  # Clients have TCP connections, which lose nothing. A ping would repair a loss only after 5 s.
  loss: { gateway-replica: 0.1%, server-server: 0.1% }
  duplicate: 0.1%
# A lost packet costs a retry. For the members of the lost gateway, `max` starts when they have connected to another one.
deadlines: { delivery: { p90: 500ms, max: 1s } }
workload: { broadcasts: 100, every: 10ms..30ms }

faults:
  - { at: 600ms, crash: cs1, restart: never } # The ring gives the room to cs1.
  - { at: 1200ms, crash: gateway, restart: never }
  - { at: 1600ms, power-loss: db, restart: 100ms }
