/** The projects on which the paths run. Each is a function of one size, in a passing and a failing version. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';

export type Files = Readonly<Record<string, string>>;

/** Whether the system under test has a bug. */
export type Version = 'pass' | 'fail';

/** JSON is YAML too. Without `name`, the scenario would have the random name of its folder. */
export function scenarioFiles(scenario: object, file = 'tutti.yaml'): Files {
  return { [file]: JSON.stringify({ name: basename(file, '.yaml'), ...scenario }, null, 2) };
}

function chatServer(version: Version) {
  return { protocol: 'chat-server', ...(version === 'fail' && { mutant: 'ack-before-sync' }) };
}

/** A few clients talk for a long time, and the server loses power twelve times, just after an acknowledgement. */
export function longChat(messages: number, version: Version) {
  return {
    ...chatServer(version),
    topology: { clients: 6, rooms: 2 },
    // Faster than a sync, so that each power loss may take a message of the failing version.
    network: { latency: { min: '10us', p50: '10us', p90: '10us', p99: '10us', max: '10us' }, loss: '1%' },
    workload: { broadcasts: messages, every: '10ms..20ms' },
    faults: [
      {
        after: { sent: 'ack' },
        wait: '11us',
        nth: Math.floor(messages / 15),
        times: 12,
        'power-loss': 'it',
        restart: '20ms..100ms',
      },
    ],
  };
}

/** One room with many members. */
export function largeRoom(users: number, version: Version) {
  return { ...longChat(150, version), topology: { clients: users, rooms: 1 } };
}

/** Each client is in each room. */
export function manyRooms(rooms: number, version: Version) {
  return { ...longChat(300, version), topology: { clients: 6, rooms } };
}

/** A protocol of peers, one of which orders the messages. */
export function manyPeers(peers: number) {
  return { protocol: 'fixed-sequencer', topology: { clients: peers }, workload: { broadcasts: 3 } };
}

/** A client loses its connection for each second message. */
export function manyFaults(faults: number) {
  return {
    protocol: 'channel-servers',
    topology: { clients: 6, rooms: 1 },
    workload: { broadcasts: 2 * faults, every: '50ms' },
    faults: [{ every: '100ms', disconnect: 'client', for: '10ms..80ms' }],
  };
}

/** Each delivery misses the limit of the failing version. */
export function withPercentile(messages: number, version: Version) {
  return { ...longChat(messages, 'pass'), deadlines: { delivery: { p50: version === 'pass' ? '5s' : '1us' } } };
}

/** Each message has its own line in the scenario. */
export function writtenChat(operations: number) {
  const operationAt = (index: number) => ({
    at: `${100 + 10 * index}ms`,
    client: `c${1 + (index % 3)}`,
    broadcast: 'general',
  });
  return {
    protocol: 'chat-server',
    topology: { clients: 3, rooms: 1 },
    operations: Array.from({ length: operations }, (_, index) => operationAt(index)),
  };
}

/** The search draws the worlds and their faults. */
export function chaos(version: Version) {
  return { protocol: 'chain-replication', ...(version === 'fail' && { mutant: 'timeouts' }), chaos: 'everything' };
}

/** A chat server in Node, whose clients lose their connections. The failing version has no catch-up. */
export function programFiles(messages: number, version: Version): Files {
  const server = version === 'pass' ? 'server-with-history.mjs' : 'server.mjs';
  return {
    'server.mjs': readFileSync(`scenarios/examples/node/http-chat/${server}`, 'utf8'),
    'client.mjs': readFileSync('scenarios/examples/node/http-chat/client.mjs', 'utf8'),
    ...scenarioFiles({
      programs: { server: { run: './server.mjs' }, client: { run: './client.mjs', role: 'client', count: 3 } },
      guarantees: { history: 'none' },
      topology: { rooms: ['general'] },
      workload: { broadcasts: messages, every: '100ms' },
      faults: [{ every: '1s..3s', disconnect: 'client', for: '500ms..1s' }],
    }),
  };
}

export function manyScenarios(count: number, version: Version): Files {
  const fileAt = (index: number) => scenarioFiles(longChat(200 + index, version), `scenarios/chat-${index}.yaml`);
  return Object.assign({}, ...Array.from({ length: count }, (_, index) => fileAt(index)));
}

export interface LogLine {
  readonly event: string;
  readonly node: string;
  readonly message?: string;
  readonly time: number;
}

/**
 * Ten users are in a room. After each `messagesPerVisitor` messages, one leaves and a new one joins. In the failing
 * version, one of 1,000 lines is missing, if it is a delivery.
 */
export function chatLog(length: number, version: Version, messagesPerVisitor = 5): readonly LogLine[] {
  const lines: LogLine[] = [];
  const log = (event: string, user: number, message?: string) =>
    lines.push({ event, node: `u${user}`, ...(message !== undefined && { message }), time: lines.length });
  const users = Array.from({ length: 10 }, (_, index) => index);
  for (const user of users) log('joined', user);
  for (let count = 1; lines.length < length; count++) {
    const first = Math.floor((count - 1) / messagesPerVisitor);
    const sender = first + ((count * 7) % users.length);
    log('broadcast', sender, `m${count}`);
    log('acknowledged', sender, `m${count}`);
    for (const user of users) log('delivered', first + user, `m${count}`);
    if (count % messagesPerVisitor !== 0) continue;
    log('left', first);
    log('joined', first + users.length);
  }
  return lines.filter(({ event, time }) => version === 'pass' || event !== 'delivered' || time % 1_000 !== 500);
}

export function logFiles(lines: readonly LogLine[], fileOf: (line: LogLine) => string = () => 'chat.jsonl'): Files {
  const files: Record<string, string> = {};
  for (const line of lines) files[fileOf(line)] = `${files[fileOf(line)] ?? ''}${JSON.stringify(line)}\n`;
  return files;
}
