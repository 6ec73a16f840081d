summary: A server runs the jobs itself, and starts its worker for the first job. `MISTAKE` plants a mistake.
programs:
  worker: { run: ./embedded.mjs }
  client: { run: ./client.mjs, role: client, count: 2, after: [worker], env: { SERVER: worker } }
topology: { rooms: [jobs] }
guarantees: { order: none }
chaos: []
