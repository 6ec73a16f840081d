import { basename, dirname, join } from 'node:path';
import { shellQuoted } from '../../report/command.ts';
import { InputError } from '../../scenario/errors.ts';
import { exists, readText } from '../../scenario/files/read.ts';
import { createFolder, removeIfPossible, writeAtomically } from '../../scenario/files/write.ts';
import { linuxExamplesFolder, shippedFolder } from '../../scenario/loader/shipped-scenarios.ts';
import { keywordIssue } from '../../scenario/values/fields.ts';
import { usageError } from '../errors.ts';
import { ExitCode } from '../exit-codes.ts';
import { defineCommand } from '../options.ts';
import type { Terminal } from '../terminal.ts';

const chaosHint = (classes = 'everything') => `# Lets each seed of \`npx tutti explore\` draw faults of its own.
# chaos: ${classes}
`;

export const scenarioTemplate = `# One room, six people, two hundred messages. Run it with
#   npx tutti run tutti.yaml
summary: Six people talk in one room, over a network without surprises.
protocol: ./echo-room.ts
topology: { clients: 6, rooms: [general] }
network:
  latency: { p50: 1ms, p90: 1ms, p99: 1ms, max: 1ms, min: 1ms }
  # A network that surprises: packets overtake each other. Replace the line above with the one below.
  # latency: mobile
  loss: 0%
workload: { broadcasts: 200, every: 5ms..15ms }

${chaosHint()}
# The faults and their times; \`tutti list faults -v\` lists all kinds.
# faults:
#   - { every: 400ms..900ms, crash: s1, restart: 50ms }

expect: held
`;

export const protocolTemplate = `// One server numbers each message and sends it to everyone once. To watch it fail, write "loss: 1%" in tutti.yaml.
import type { Host, Message, Process, Protocol } from 'tutti/contract';

type Packet = { kind: 'say' | 'said'; room: string; message: Message; position: number };

function client(host: Host<Packet>): Process<Packet> {
  const mine = new Set<string>();
  return {
    perform(operation) {
      if (operation.kind !== 'broadcast') return;
      mine.add(operation.message.id);
      host.observe.broadcast(operation.room, operation.message.id);
      host.send(1, { ...operation, kind: 'say', position: 0 });
    },
    receive(_server, { room, message, position }) {
      host.observe.delivered(room, position, message);
      if (mine.delete(message.id)) host.observe.outcome(room, message.id, 'accepted');
    },
  };
}
const server = (clients: number) => (host: Host<Packet>): Process<Packet> => {
  const heads = new Map<string, number>();
  return {
    receive(_client, { room, message }) {
      const position = (heads.get(room) ?? 0) + 1;
      heads.set(room, position);
      for (let nth = 1; nth <= clients; nth++) host.send(1 + nth, { kind: 'said', room, message, position });
    },
  };
};
const echoRoom: Protocol<Packet> = {
  name: 'echo-room',
  summary: 'One server in memory numbers each message and sends it to everyone once.',
  topologyOptions: [], // it has no shards, replicas or gateways to count
  layout: ({ clients }) => [
    { name: 's1', role: 'replica', boot: server(clients) }, // node 1; clients are 2, 3, 4, …
    ...Array.from({ length: clients }, (_, nth) => ({ name: \`c\${nth + 1}\`, role: 'client' as const, boot: client })),
  ],
};
export default echoRoom;
`;

const programScenarioTemplate = `# Three people talk in a chat, and one of them is away for a second. Run it with
#   npx tutti run tutti.yaml
summary: Three people talk, and nobody may miss a message.
programs:
  # Your service, as it is. Others reach it as http://server:3000.
  server: { run: ./server.mjs }
  # Simulates a user of the service.
  client: { run: ./client.mjs, role: client, count: 3 }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 100ms }

# The default is atomic broadcast: ordered, exactly once, to all members, persisted. If your service claims less:
# guarantees: { to: connected, delivery: at-least-once }

${chaosHint()}
# The faults and their times; \`tutti list faults -v\` lists all kinds.
faults:
  - { at: 1s, disconnect: client, for: 1s }
  # - { every: 1s..2s, crash: server, restart: 100ms }
`;

interface Template {
  readonly name: string;
  readonly text: string;
  /** Completes a line that begins with the name of the file. */
  readonly about: string;
}

const protocolTemplates: readonly Template[] = [
  { name: 'tutti.yaml', text: scenarioTemplate, about: 'a scenario: what clients do, and what goes wrong' },
  { name: 'echo-room.ts', text: protocolTemplate, about: 'a protocol: one server and its clients' },
];

/** A copy of an example file that comes with tutti. */
function copyOf(path: string, about: string): Template {
  return { name: basename(path), text: readText(path), about };
}

/** The scenario, the given server, and the client that both servers share. */
function programTemplates(
  scenario = programScenarioTemplate,
  server = join(shippedFolder, 'programs/http-chat/server.mjs'),
): readonly Template[] {
  return [
    { name: 'tutti.yaml', text: scenario, about: 'a scenario: who takes part, and what goes wrong' },
    copyOf(server, 'a chat server: replace it with your own service'),
    { ...copyOf(join(shippedFolder, 'libraries/clients/sse.mjs'), 'a person who uses it'), name: 'client.mjs' },
  ];
}

interface ServerExample {
  readonly scenario: string;
  readonly files: readonly (readonly [name: string, about: string])[];
  /** The address at which a service of the user reaches the server. */
  readonly url: string;
  readonly debianPackage: string;
  readonly npmPackages: string;
  /** The classes of faults that the server claims to survive. Default: all. */
  readonly chaos?: string;
}

const storeFile = ['store.mjs', 'how the server stores and reads messages'] as const;
const serverExamples = new Map<string, ServerExample>([
  [
    'redis',
    {
      scenario: 'redis/redis-everysec.yaml',
      files: [storeFile],
      url: 'redis://redis',
      debianPackage: 'redis-server',
      npmPackages: 'ioredis',
      chaos: '[network, disconnects, deploys, crashes, power-loss, clocks]',
    },
  ],
  [
    'postgres',
    {
      scenario: 'postgres/outbox-skips.yaml',
      files: [storeFile],
      url: 'postgres://postgres@db/postgres',
      debianPackage: 'postgresql',
      npmPackages: 'pg',
    },
  ],
  [
    'nats',
    {
      scenario: 'nats/jetstream-power-loss.yaml',
      files: [storeFile, ['nats.conf', 'the configuration of three NATS servers']],
      url: 'nats://nats',
      debianPackage: 'nats-server',
      npmPackages: '@nats-io/transport-node @nats-io/jetstream',
    },
  ],
]);

function serverExample(server: string): ServerExample {
  const example = serverExamples.get(server);
  if (example !== undefined) return example;
  throw InputError.of(
    '--with',
    keywordIssue(server, [...serverExamples.keys()]).problem,
    'any other server runs with exec: in the scenario',
  );
}

/**
 * Removes the example's expected verdict (`expect`), so that its bug fails the run until the user fixes it. The clients
 * of the example use the store directly. Here a service does, and takes over their `after` and `env`.
 */
function serverTemplates({ scenario, files, url, chaos }: ServerExample): readonly Template[] {
  const path = join(linuxExamplesFolder, scenario);
  const programs = `  server: { run: ./server.mjs, count: 2, restart: 1s, $<storeKeys>
  # Your own service replaces server.mjs above. Pass it ${url} in \`env\`.
  # The client simulates a user of the service, at http://server:3000.
  $<client> after: [server] }`;
  const text = readText(path)
    .replace(/^(?:# yaml-language-server|name|expect):.*\n/gm, '')
    .replace(/^ {2}(?<client>client: .*) (?<storeKeys>after: .*)$/m, programs);
  return [
    ...programTemplates(`${text}\n${chaosHint(chaos)}`, join(linuxExamplesFolder, 'postgres/server.mjs')),
    ...files.map(([name, about]) => copyOf(join(dirname(path), name), about)),
  ];
}

function installationText({ debianPackage, npmPackages }: ServerExample): string {
  return `\nIt needs Linux on x86-64, and these packages:\n  sudo apt-get install bubblewrap ${debianPackage}\n  npm install --save-dev ${npmPackages}`;
}

const initOptions = {
  program: { help: 'write a small Node service and its client, instead of a protocol' },
  with: { value: 'server', help: 'write a Node service and its client, with a real server: redis, postgres or nats' },
} as const;

export const initCommand = defineCommand({
  arguments: [{ syntax: '[folder]', help: 'folder for the files', default: '.' }],
  options: initOptions,
  example: 'tutti init --program my-chat',
  action(folder, { program, with: server }, terminal) {
    const example = server === undefined ? undefined : serverExample(server);
    const templates = example ? serverTemplates(example) : program === true ? programTemplates() : protocolTemplates;
    const [scenario = ''] = writeTemplates(templates, folder, terminal);
    if (example) terminal.print(installationText(example));
    const next =
      example || program === true
        ? 'Run it, and see which message somebody misses:'
        : `Run it. Then change "loss: 0%" to "loss: 1%" in ${scenario}, and watch it fail:`;
    terminal.print(`\n${next}\n  npx tutti run ${scenario}`);
    return ExitCode.asExpected;
  },
});

/** Overwrites no file. Returns the paths, quoted for a shell. */
function writeTemplates(templates: readonly Template[], folder: string, { colors, print }: Terminal): string[] {
  const files = templates.map(({ name, text, about }) => ({ path: join(folder, name), text, about }));
  const existing = files.filter(({ path }) => exists(path));
  if (existing.length > 0) {
    const remedy = 'repeat the command with the name of a new folder at its end';
    throw new InputError(
      existing.map(({ path }) =>
        usageError(path, 'this file exists already, and init does not overwrite files', remedy),
      ),
    );
  }
  createFolder(folder);
  try {
    for (const { path, text } of files) writeAtomically(path, [text]);
  } catch (error) {
    // Without these files, the same command works once the disk has space again.
    for (const { path } of files) removeIfPossible(path);
    throw error;
  }
  print(files.map(({ path, about }) => `${colors.good('✓')} ${shellQuoted(path)}  ${about}`).join('\n'));
  return files.map(({ path }) => shellQuoted(path));
}
