# yaml-language-server: $schema=../../../scenario.schema.json
summary: A user reloads the page, opens a second tab, hides the tab, and restarts the browser. No message is lost.
programs:
  server: { run: ./server.mjs, restart: 200ms }
  client: { exec: node user.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 14, every: 500ms }
faults:
  - { at: 500ms, reload: c2 }
  - { at: 1500ms, second-tab: c2, for: 1500ms }
  - { at: 3500ms, hide-tab: c2, for: 1s }
  - { at: 5s, restart-browser: c2, for: 1s }
