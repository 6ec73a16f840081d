// A chat that pushes messages as server-sent events, and logs to a file through a transport of pino.
import Fastify from 'fastify';
import pino from 'pino';

const logger = pino({ transport: { target: 'pino/file', options: { destination: './logs/chat.log', mkdir: true } } });
const app = Fastify({ loggerInstance: logger });
const streams = new Set();

app.post(
  '/messages',
  { schema: { body: { type: 'object', required: ['room', 'text'], properties: { room: { type: 'string' } } } } },
  async ({ body }, reply) => {
    for (const stream of streams) stream.write(`data: ${JSON.stringify(body)}\n\n`);
    return reply.code(201).send({ streams: streams.size });
  },
);

app.get('/messages', (_request, reply) => {
  reply.hijack();
  reply.raw.writeHead(200, { 'content-type': 'text/event-stream' });
  reply.raw.write(': welcome\n\n');
  streams.add(reply.raw);
  reply.raw.on('close', () => streams.delete(reply.raw));
});

await app.listen({ port: 3000, host: '0.0.0.0' });
