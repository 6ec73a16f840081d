# yaml-language-server: $schema=../../scenario.schema.json
name: corruption
summary: Bits flip in one packet of fifty; the codec must refuse each of them.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }

# Packets are encoded to bytes. What the codec refuses is lost.
network: { latency: zone, wire: encoded, corrupt: 2%, duplicate: 1% }
workload: { broadcasts: 200, every: 5ms..15ms, size: 16B..500B, reads: 20, membership: 10 }

at-least: { corrupt: 15 }
