name: rabbitmq
summary: Quorum queues on one RabbitMQ, with publisher confirms and acknowledgements.
programs:
  rabbit:
    exec: rabbitmq-server
    env: { RABBITMQ_MNESIA_BASE: /data, RABBITMQ_LOGS: "-", RABBITMQ_CONFIG_FILE: /etc/rabbitmq.conf }
    ready: 5672
    restart: 1s
    files: { /etc/rabbitmq.conf: "loopback_users = none\n" }
  client:
    run: ../../../../scenarios/clients/rabbitmq.mjs
    role: client
    count: 2
    after: [rabbit]
    env: { SERVER: "amqp://rabbit" }
topology: { rooms: [general] }
guarantees: { to: subscribed, delivery: at-least-once, order: none }
heal: { within: 1m }
chaos: everything
