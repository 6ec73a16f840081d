name: rabbitmq
summary: Quorum queues. c2 is offline at the power loss, so its messages come from the disk.
programs:
  rabbit:
    # Mnesia does not sync the schema that the first boot writes, and cannot start if a power loss tears it.
    # This sync comes before c2 goes offline, so the messages that c2 misses depend on RabbitMQ's own syncs.
    exec: (sleep 3; sync) & exec rabbitmq-server
    user: rabbitmq
    ready: 5672
    restart: 1s
    files: { /etc/rabbitmq/rabbitmq.conf: "loopback_users = none\n" }
  client:
    run: ../../../../scenarios/clients/rabbitmq.mjs
    role: client
    count: 2
    after: [rabbit]
    env: { SERVER: "amqp://rabbit" }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 200ms, senders: [c1] }
guarantees: { to: subscribed, delivery: at-least-once, order: none }
faults:
  - { at: 2500ms, disconnect: c2, for: 1s }
  - { at: 3s, power-loss: rabbit, restart: 200ms }
heal: { within: 30s }
