import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { withAcceptedTexts } from '../../../src/chaos/programs/accepted-texts.ts';
import { measurePrograms } from '../../../src/chaos/programs/profile.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const sseClient = join(import.meta.dirname, '../../../scenarios/libraries/clients/sse.mjs');

/** A chat over server-sent events. `onLarge` is its reaction to more than 5,000 bytes. */
function chat(onLarge: string, keys: object, lineBreak = '\\ndata: ') {
  const programs = {
    server: { run: './server.mjs' },
    client: { run: './client.mjs', role: 'client', count: 2, after: ['server'] },
  };
  const folder = temporaryFolder({
    'client.mjs': readFileSync(sseClient, 'utf8').replace('defineClient({', 'defineClient({ retry: true,'),
    'server.mjs': `import { createServer } from 'node:http';
      import { text } from 'node:stream/consumers';
      const listeners = [];
      createServer(async (request, response) => {
        if (request.method === 'GET') return listeners.push(response), response.flushHeaders();
        const message = await text(request);
        if (message.length > 5000) return ${onLarge};
        for (const each of listeners) each.write('data: ' + message.replaceAll('\\n', '${lineBreak}') + '\\n\\n');
        response.end();
      }).listen(3000);`,
    'chat.yaml': JSON.stringify({ programs, topology: { rooms: 1 }, guarantees: { to: 'connected' }, ...keys }),
  });
  return join(folder, 'chat.yaml');
}

function accepted(file: string, alphabet: string) {
  const input = { ...prepareScenario(file, {}), parse: () => undefined };
  const drawn = { workload: { alphabet }, operations: [{ size: '15000B' }] };
  const { workload, operations } = withAcceptedTexts(input, measurePrograms(input), drawn);
  return { ...workload, ...operations[0] };
}

const chaos = { chaos: 'everything', workload: { size: '0B..15000B' } };

it.each([
  ['response.writeHead(413).end()', '3600B'],
  ['request.socket.destroy()', '3600B'],
  ['undefined', '3600B'],
  ['response.end()', '15000B'],
  ['process.exit(1)', '15000B'],
])('if a large message gets %s, chaos sends up to %s', (onLarge, size) => {
  expect(accepted(chat(onLarge, chaos), 'multiline')).toEqual({ alphabet: 'multiline', size });
});

it('chaos sends no line breaks to a service that does not carry them', () => {
  expect(accepted(chat('undefined', chaos, '\\n'), 'multiline')).toMatchObject({ alphabet: 'punctuation' });
});

it('a stated alphabet is required', () => {
  const keys = { workload: { broadcasts: 5, alphabet: 'multiline' } };
  expect(simulate(chat('undefined', keys)).verdict).toBe('held');
  expect(simulate(chat('undefined', keys, '\\n')).verdict).toBe('violated');
});
