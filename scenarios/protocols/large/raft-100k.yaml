# yaml-language-server: $schema=../../scenario.schema.json
name: raft-100k
summary: 100,000 people on phones share a room while a leader and a gateway crash; nobody may miss or repeat a message.
protocol: raft-chat
large: true
topology: { shards: 1, replicas: 3, gateways: 50, clients: 100000, rooms: 1 }
settings: { batchUs: 200000, helloUs: 5000000, retryUs: 600000, window: 64 }
network:
  latency: { client-server: mobile, gateway-replica: zone, server-server: zone }
  loss: { client-server: 0.1% }
  duplicate: { client-server: 0.1% }
deadlines: { delivery: 15s }
workload: { broadcasts: 100, every: 10ms..30ms }

faults:
  - { at: 800ms, crash: leader, restart: 100ms }
  - { at: 1200ms, crash: gateway, restart: 100ms }
