name: mosquitto
summary: Mosquitto saves sessions and their queues at SIGTERM. c2 is offline then, so its messages come from the disk.
programs:
  broker:
    exec: mosquitto -c /etc/mosquitto/mosquitto.conf
    user: root
    restart: 1s
    files: { /etc/mosquitto/conf.d/chat.conf: "listener 1883\nallow_anonymous true\nmax_queued_messages 0\n" }
  client:
    run: ../../../../scenarios/clients/mqtt.mjs
    role: client
    count: 2
    after: [broker]
    env: { SERVER: "mqtt://broker" }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 100ms, senders: [c1] }
guarantees: { to: subscribed, delivery: at-least-once, order: per-sender }
faults:
  - { at: 500ms, disconnect: c2, for: 1500ms }
  - { at: 1500ms, deploy: broker }
heal: { within: 10s }
