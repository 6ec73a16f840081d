name: signalr
summary: An image of an ASP.NET Core chat, with the default settings of .NET.
programs:
  server: { image: "oci:image:latest", ready: 8080 }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 200ms }
faults: [{ at: 2s, crash: server, restart: 200ms }]
heal: { within: 10s }
