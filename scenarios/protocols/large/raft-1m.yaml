# yaml-language-server: $schema=../../scenario.schema.json
name: raft-1m
summary: 1,000,000 people on phones share a room, and packets get lost and duplicated; nobody may miss or repeat a message.
protocol: raft-chat
large: true
topology: { shards: 1, replicas: 3, gateways: 500, clients: 1000000, rooms: 1 }
settings: { batchUs: 200000, helloUs: 5000000, retryUs: 600000 }
network:
  latency: { client-server: mobile, gateway-replica: zone, server-server: zone }
  loss: { client-server: 0.1% }
  duplicate: { client-server: 0.1% }
deadlines: { delivery: 10s }
workload: { broadcasts: 10, every: 10ms..30ms }

# All nodes boot in one event, which takes minutes of wall time.
limits: { events: 100000000, handler: 10m }
