// A stand-in for an AI model. It answers with the question itself, in about ten pieces, so tutti knows the right answer.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

createServer(async (request, response) => {
  const question = await text(request).catch(() => '');
  const size = Math.ceil(question.length / 10);
  for (let start = 0; start < question.length; start += size) {
    await sleep(50);
    response.write(`${JSON.stringify(question.slice(start, start + size))}\n`);
  }
  response.end();
}).listen(3000);
