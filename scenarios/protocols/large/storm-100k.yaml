# yaml-language-server: $schema=../../scenario.schema.json
name: storm-100k
summary: Two gateways with 10,000 clients each crash at once; all clients must reconnect and miss nothing.
protocol: raft-chat
large: true
topology: { shards: 1, replicas: 3, gateways: 10, clients: 100000, rooms: 1 }
settings: { batchUs: 200000, helloUs: 5000000, retryUs: 600000 }
network: { latency: { client-server: mobile, gateway-replica: zone, server-server: zone } }
workload: { broadcasts: 40, every: 50ms..150ms }
deadlines: { delivery: 15s }

faults:
  - { at: 1s, crash: gw1, restart: 3s }
  - { at: 1s, crash: gw2, restart: 3s }

at-least: { crash: 2 }
