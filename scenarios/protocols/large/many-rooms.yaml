# yaml-language-server: $schema=../../scenario.schema.json
name: many-rooms
summary: 20,000 people talk in 2,000 rooms on 8 shards; every message must arrive within ten seconds.
protocol: raft-chat
large: true
topology: { shards: 8, replicas: 3, gateways: 20, clients: 20000, rooms: 2000, members: skewed }
settings: { helloUs: 5000000, retryUs: 600000 }
network:
  latency: { client-server: mobile, gateway-replica: zone, server-server: zone }
  loss: { client-server: 0.1% }
deadlines: { delivery: 10s }
workload: { broadcasts: 500, every: 1ms..3ms }
