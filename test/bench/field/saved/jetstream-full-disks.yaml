summary: Disks fill up and reads fail. An earlier search drew this run.
seed: 109
programs:
  nats: { exec: nats-server -c nats.conf --name $HOSTNAME, count: 3, restart: 1s }
  client:
    run: ../../../../scenarios/clients/nats.mjs
    role: client
    count: 2
    after: [nats]
    env: { SERVER: "nats://nats1,nats://nats2,nats://nats3" }
topology: { rooms: [general], clients: 2 }
heal: { within: 1m }
at-least: { failed-read: 0 }
disk: { latency: hdd, fail-read: 9.5% }
event-order: random
workload: { broadcasts: 0, alphabet: unicode, rejected: 100% }

faults:
  - { at: 4.486086s, disk-full: nats1, for: 4.7ms, at-least: 0 }
  - { at: 8.469493s, disk-full: [nats1, nats2, nats3], for: 10ms, at-least: 0 }
  - { at: 11.958473s, disk-full: nats1, for: 28ms, at-least: 0 }
  - { at: 16.543737s, disk-full: nats2, for: 4.5ms, at-least: 0 }
  - { at: 20.785839s, disk-full: nats2, for: 35ms, at-least: 0 }
  - { at: 24.129819s, disk-full: [nats1, nats2, nats3], for: 110ms, at-least: 0 }
  - { at: 28.618234s, disk-full: [nats1, nats2, nats3], for: 12.412401s, at-least: 0 }

operations:
  - { at: 1.02s, client: c1, broadcast: general, size: 31B, count: 4, every: 0s }
  - { at: 4.000704s, client: c2, broadcast: general, size: 220B, count: 20, every: 32.258ms }
  - { at: 4.000704s, client: c1, broadcast: general, size: 14B, count: 4, every: 161.294ms }
  - { at: 5.093762s, client: c1, broadcast: general, size: 32B }
  - { at: 8.184466s, client: c2, broadcast: general, size: 90B, count: 15, every: 43.011ms }
  - { at: 8.184466s, client: c1, broadcast: general, size: 130B, count: 3, every: 215.059ms }
  - { at: 9.087769s, client: c2, broadcast: general, size: 14B, count: 8, every: 0s }
  - { at: 9.087769s, client: c2, broadcast: general, size: 71B, count: 8, every: 0s }
  - { at: 12.612749s, client: c2, broadcast: general, size: 75B }
  - { at: 12.612749s, client: c2, broadcast: general, size: 27B }
  - { at: 15.833453s, client: c2, broadcast: general, size: 140B, count: 20, every: 32.258ms }
  - { at: 15.833453s, client: c1, broadcast: general, size: 240B, count: 4, every: 161.294ms }
  - { at: 17.151013s, client: c2, broadcast: general, size: 28B, count: 2, every: 72ms }
  - { at: 20.075717s, client: c1, broadcast: general, size: 22B, count: 10, every: 64.517ms }
  - { at: 20.075717s, client: c2, broadcast: general, size: 110B, count: 2, every: 322.588ms }
  - { at: 21.454115s, client: c2, broadcast: general, size: 53B, count: 5, every: 0s }
  - { at: 21.454115s, client: c2, broadcast: general, size: 140B, count: 5, every: 0s }
  - { at: 24.948095s, client: c1, broadcast: general, size: 140B, count: 10, every: 65ms }
  - { at: 24.948095s, client: c2, broadcast: general, size: 13B, count: 10, every: 65ms }
  - { at: 28.418799s, client: c2, broadcast: general, size: 130B, count: 4, every: 161.294ms }
  - { at: 28.418799s, client: c1, broadcast: general, size: 26B, count: 4, every: 161.294ms }
  - { at: 46.628911s, client: c1, broadcast: general, size: 220B }
  - { at: 46.628911s, client: c1, broadcast: general, size: 93B }
