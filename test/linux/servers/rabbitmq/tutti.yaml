name: rabbitmq
summary: A quorum queue. The worker is offline at the crash, so its messages come from the disk.
programs:
  rabbit:
    exec: rabbitmq-server
    user: rabbitmq
    ready: 5672
    files: { /etc/rabbitmq/rabbitmq.conf: "loopback_users = none\n" }
  producer: { run: ./client.mjs, role: client, after: [rabbit] }
  worker: { run: ./client.mjs, role: client, after: [rabbit], args: [consume] }
topology: { rooms: [jobs] }
workload: { broadcasts: 30, every: 200ms, senders: [producer] }
guarantees: { to: one, delivery: at-least-once, order: none }
faults:
  - { at: 2500ms, disconnect: worker, for: 1s }
  - { at: 3s, crash: rabbit, restart: 200ms }
heal: { within: 30s }
