# yaml-language-server: $schema=../../scenario.schema.json
name: power-loss
seed: 5
summary: Power fails at a minority of five replicas, and sometimes at all of them; what a majority has synced must still be there.
protocol: raft-chat
topology: { shards: 1, replicas: 5, gateways: 2, clients: 8, rooms: 2 }
network: { latency: zone, loss: 1% }

# Slow disks always have something unsynced, and small sectors tear it.
disk: { latency: hdd, sector: 64B, tear: 10% }
workload: { broadcasts: 400, every: 5ms..15ms, size: 40B..200B, reads: 20 }

faults:
  - { every: 500ms..1s, power-loss: minority, restart: 20ms..200ms, at-least: 2 }
  - { every: 800ms..1500ms, power-loss: leader, restart: 1ms..150ms, at-least: 1 }
  - { every: 2s..3s, power-loss: replicas, restart: 10ms..200ms }

at-least:
  lost-sector: { count: 1, of: 50% }
  torn-write: { count: 1, of: 10% }
sometimes: [torn-tail-cut, divergent-tail-cut, commit-without-leader-sync]
