summary: Syncs of Redis fail, and then its power. An earlier search drew this run.
seed: 10
programs:
  redis:
    # The repair is part of the finding.
    exec: |
      echo y | redis-check-aof --fix appendonlydir/appendonly.aof.manifest || true
      sync
      exec redis-server --protected-mode no --appendonly yes --appendfsync always
    restart: 1s
  client:
    {
      run: ../../../../scenarios/examples/linux/bullmq/client.mjs,
      role: client,
      count: 2,
      after: [redis],
      addons: [msgpackr-extract],
    }
topology: { rooms: [general], clients: 2 }
guarantees: { to: one, delivery: at-least-once }
heal: { within: 1m }
at-least: { failed-sync: 0 }
disk: { fail-sync: 9.1% }
event-order: random
workload: { broadcasts: 0, alphabet: unicode, rejected: 100% }

faults:
  - { at: 2.806286s, power-loss: redis, restart: 690ms, at-least: 0 }
  - { at: 7.982649s, disk-stall: redis, for: 44ms, at-least: 0 }
  - { at: 7.98558s, power-loss: redis, restart: 4.7ms, at-least: 0 }
  - { at: 11.821628s, power-loss: redis, restart: 370ms, at-least: 0 }
  - { at: 15.8439s, power-loss: redis, restart: 100ms, at-least: 0 }

operations:
  - { at: 1.02s, client: c1, broadcast: general, size: 260B, count: 2, every: 53ms }
  - { at: 2.662s, client: c2, broadcast: general, size: 220B, count: 2, every: 127ms }
  - { at: 2.662s, client: c1, broadcast: general, size: 190B, count: 2, every: 127ms }
  - { at: 6.106558s, client: c2, broadcast: general, size: 21B, count: 2, every: 26ms }
  - { at: 7.714558s, client: c2, broadcast: general, size: 76B, count: 4, every: 63.5ms }
  - { at: 7.714558s, client: c1, broadcast: general, size: 220B, count: 4, every: 63.5ms }
  - { at: 7.98819s, client: c1, broadcast: general, size: 100B, count: 3, every: 11ms }
  - { at: 7.984114s, client: c2, broadcast: general, size: 33B }
  - { at: 9.990921s, client: c1, broadcast: general, size: 190B }
  - { at: 9.990921s, client: c2, broadcast: general, size: 62B }
  - { at: 11.521921s, client: c2, broadcast: general, size: 12B, count: 2, every: 127ms }
  - { at: 11.521921s, client: c1, broadcast: general, size: 49B, count: 2, every: 127ms }
  - { at: 11.846802s, client: c1, broadcast: general, size: 220B, count: 3, every: 92.5ms }
  - { at: 14.4819s, client: c1, broadcast: general, size: 24B, count: 2, every: 53ms }
