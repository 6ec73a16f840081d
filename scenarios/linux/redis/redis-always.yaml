# yaml-language-server: $schema=../../scenario.schema.json
name: redis-always
summary: Redis syncs its log before each reply, and keeps every confirmed message through a power loss.
programs:
  redis:
    # A power loss may tear the unsynced end of the log, and Redis then starts only after this repair.
    # The repair also takes a read error for damage, and then deletes confirmed writes from the log.
    # After a crash, Redis serves that end without syncing it.
    exec: |
      echo y | redis-check-aof --fix appendonlydir/appendonly.aof.manifest || true
      sync
      exec redis-server --protected-mode no --appendonly yes --appendfsync always
  client: { run: ./client.mjs, role: client, count: 2, after: [redis] }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 100ms }
heal: { within: 15s }
faults:
  - { at: 1900ms, power-loss: redis, restart: 300ms }
