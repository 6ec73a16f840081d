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
workload: { senders: [sender] }
guarantees: { to: subscribed, delivery: at-least-once, order: none }
chaos: [network, disconnects, deploys, clocks]
