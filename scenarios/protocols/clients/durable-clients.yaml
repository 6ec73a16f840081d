# yaml-language-server: $schema=../../scenario.schema.json
name: durable-clients
summary: Half of the clients store on a disk what they have read, and lose power at any moment; none may skip or repeat a message.
protocol: raft-chat
seed: 5
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
settings: { durable: 4, storeBytes: 1024, window: 4, page: 2 }
network: { latency: zone, loss: 1%, duplicate: 1%, reorder: 1% }
disk: { latency: { p50: 200us, p90: 1ms, p99: 5ms, max: 10ms }, sector: 32B, tear: 10% }
workload: { broadcasts: 300, every: 5ms..15ms, membership: 20 }

faults:
  - { every: 50ms..200ms, power-loss: client, restart: 1ms..50ms, at-least: 5 }
  - { every: 200ms..500ms, crash: client, restart: 1ms..50ms }
  - { every: 1s..2s, crash: gateway, restart: 50ms..300ms }

at-least:
  lost-sector: { count: 1, of: 50% }
