name: haproxy
programs:
  proxy: { exec: haproxy -W -db -f /etc/haproxy/haproxy.cfg -f chat.cfg, user: root }
  backend: { run: ../http-backend.mjs }
  client: { run: ../http-client.mjs, role: client, count: 2, after: [proxy, backend] }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 100ms }
faults: [{ at: 1s, crash: proxy, restart: 200ms }]
heal: { within: 10s }
