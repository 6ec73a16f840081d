name: mosquitto
summary: Mosquitto saves sessions and their queues at SIGTERM. The reader is offline then, so its messages come from the disk.
programs:
  broker:
    exec: mosquitto -c /etc/mosquitto/mosquitto.conf
    user: root
    files: { /etc/mosquitto/conf.d/chat.conf: "listener 1883\nallow_anonymous true\n" }
  writer: { run: ./client.mjs, role: client, after: [broker] }
  reader: { run: ./client.mjs, role: client, after: [broker] }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 100ms, senders: [writer] }
guarantees: { to: subscribed, delivery: at-least-once, order: none }
faults:
  - { at: 500ms, disconnect: reader, for: 1500ms }
  - { at: 1500ms, deploy: broker }
heal: { within: 10s }
