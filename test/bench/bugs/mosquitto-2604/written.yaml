programs:
  hub:
    exec: installed/fixed/sbin/mosquitto -c hub.conf
    files: { /data/: "" }
    restart: 1s
  edge:
    exec: exec installed/$VERSION/sbin/mosquitto -c edge.conf
    files: { /data/: "" }
    restart: 1s
    after: [hub]
    env: { VERSION: buggy }
  sender: { run: ../../../../scenarios/clients/mqtt.mjs, role: client, after: [edge], env: { SERVER: "mqtt://edge" } }
  reader: { run: ../../../../scenarios/clients/mqtt.mjs, role: client, after: [hub], env: { SERVER: "mqtt://hub" } }
guarantees: { to: subscribed, delivery: at-least-once, order: none }
topology: { rooms: [general] }
workload: { broadcasts: 6, every: 1s, senders: [sender] }
heal: { within: 20s }
faults:
  - { at: 2500ms, signal: hub, restart: 5s }
  - { at: 4500ms, deploy: edge }
