# yaml-language-server: $schema=../../scenario.schema.json
name: workspace-100k
summary: 100,000 people talk in 2,000 rooms of 50 to 100,000 members, while a channel server and a gateway crash; 90% of the deliveries must take at most 500 ms.
protocol: channel-servers
large: true
topology:
  tiers: { web: 4, channel: 8 }
  gateways: 12
  clients: 100000
  rooms: 2000
  members: skewed # The nth room has 1/n of all people, so a person is in eight rooms on average.
  # Packets per second. A gateway needs 83 ms to send one batch to all its 8,333 people.
  capacity: { gateway: 100000, channel: 33000, web: 10000, database: 5000, ring: 33000 }
# The 500 ms must hold the failover of a channel server (5 heartbeats), a batch, its fan-out and the way to the client.
settings: { heartbeatUs: 50000, batchUs: 50000, pingUs: 7000000, retryUs: 400000 }
network:
  latency:
    client-server: { min: 10ms, p50: 30ms, p90: 60ms, p99: 90ms, max: 120ms }
    server-server: zone
  # Clients have TCP connections, which lose nothing. A ping would repair a loss only after 7 s.
  loss: { gateway-replica: 0.1%, server-server: 0.1% }
  duplicate: 0.1%
# A commit takes about 10 ms, as in a database that replicates to another zone.
disk: { latency: { min: 300us, p50: 500us, p90: 700us, p99: 1ms, max: 2ms } }
# A lost packet costs a retry. For the people on the crashed gateway, `max` starts when a ping has connected them again.
deadlines: { delivery: { p90: 500ms, max: 1s } }
# Everybody connects in the first second.
workload: { from: 1s, broadcasts: 600, every: 1ms..5ms, rooms: even }
operations:
  - { at: 1s, client: c1, broadcast: general, count: 2, every: 1500ms } # The room of all 100,000.

faults:
  - { at: 1500ms, crash: cs1, restart: never }
  - { at: 2s, crash: gateway, restart: 100ms }
