# yaml-language-server: $schema=../../scenario.schema.json
name: congestion
summary: Links carry 64 KiB per second and buffer 8 KiB; large messages wait in line, and packets that do not fit are dropped.
protocol: raft-chat
topology: { shards: 1, replicas: 3, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, bandwidth: { rate: 64KiB/s, buffer: 8KiB } }
workload: { broadcasts: 100, every: 20ms..40ms, size: 200B..2KiB, reads: 20 }

at-least: { queued: 100, tail-drop: 10 }
