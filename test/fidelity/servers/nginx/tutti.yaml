name: nginx
programs:
  proxy:
    exec: nginx -g 'daemon off;'
    user: root
    files:
      /etc/nginx/sites-available/default: "server { listen 80; location / { proxy_pass http://backend:3000; } }"
  backend: { run: ./backend.mjs }
  client: { run: ../http-client.mjs, role: client, count: 2, after: [proxy, backend] }
topology: { rooms: [general] }
workload: { broadcasts: 20, every: 100ms }
faults: [{ at: 1s, crash: proxy, restart: 200ms }]
heal: { within: 10s }
