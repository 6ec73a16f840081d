/** A server that numbers each message in a store and then sends it, in any order. Its clients skip a late number. */
import { scenarioFolder } from './scenario-folder.ts';

const files = {
  'store.cjs': `let count = 0;
    require('net').createServer((socket) => socket.on('data', () => socket.end('number ' + ++count))).listen(5000);`,
  'server.cjs': `const net = require('net'), sockets = new Set();
    net.createServer((socket) => {
      sockets.add(socket);
      require('readline').createInterface({ input: socket }).on('line', (text) => {
        const store = net.connect(5000, 'store', () => store.write('NEXT'));
        store.on('data', (answer) => sockets.forEach((each) => each.write(String(answer).slice(7) + ' ' + text + '\\n')));
      });
    }).listen(3000);`,
  'client.cjs': `const { user } = require('tutti/user');
    const socket = require('net').connect(3000, 'server'), mine = new Set();
    let cursor = 0;
    user.on('broadcast', ({ text }) => mine.add(text) && socket.write(text + '\\n'));
    require('readline').createInterface({ input: socket }).on('line', (line) => {
      const [, number, text] = /^(\\d+) (.*)/.exec(line);
      if (mine.has(text)) user.acknowledged(text);
      if (Number(number) > cursor) user.delivered('general', text);
      cursor = Math.max(cursor, Number(number));
    });`,
};

/** The server's first step is the message of c1, and its second step is the answer of the store. */
export const hold = { at: '900ms', hold: 'server', step: 2, for: '100ms' };

export function folderWith(faults: readonly object[]) {
  const scenario = {
    programs: {
      store: { run: './store.cjs' },
      server: { run: './server.cjs', after: ['store'] },
      client: { run: './client.cjs', role: 'client', count: 2, after: ['server'] },
    },
    topology: { rooms: ['general'] },
    guarantees: { persisted: false },
    workload: { broadcasts: 0 },
    operations: [
      { at: '1s', client: 'c1', broadcast: 'general', size: '16B' },
      { at: '1050ms', client: 'c2', broadcast: 'general', size: '16B' },
    ],
    faults,
    heal: { within: '2s' },
  };
  return scenarioFolder(scenario, files);
}
