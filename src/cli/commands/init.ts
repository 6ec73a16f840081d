import { dirname, join, relative, resolve } from 'node:path';
import { foldersUpToRepository, packageManagerIn, tuttiCommand } from '../../base/files/package-manager.ts';
import { exists, readText } from '../../base/files/read.ts';
import { createFolder, removeIfPossible, writeAtomically } from '../../base/files/write.ts';
import { supportedNodeVersions } from '../../base/installation/version.ts';
import { shellQuoted } from '../../base/shell.ts';
import { ExitCode } from '../../judge/exit-codes.ts';
import { optionFlag } from '../../report/arguments.ts';
import { InputError } from '../../scenario/errors.ts';
import { readSource, SourceDocument } from '../../scenario/source.ts';
import { requireNodeModules } from '../../search/load/plug-and-play.ts';
import { pickOne, usageError } from '../errors.ts';
import { servers, skeletons } from '../init/clients.ts';
import { usesCompose } from '../init/compose-files.ts';
import { languageIn } from '../init/dependencies.ts';
import { olderNodeIn } from '../init/node-version.ts';
import { projectStart } from '../init/project-start.ts';
import { manualPage, type Start, shippedText, startDateLine, type Template } from '../init/template.ts';
import { githubWorkflow, workflowPath } from '../init/workflow.ts';
import { needsOf } from '../init/workflow-needs.ts';
import { findScenarioFiles, scenarioIn } from '../inputs.ts';
import { conflictError, defineCommand, type OptionValues } from '../options.ts';
import type { Terminal } from '../terminal.ts';

const chaosHint = `# Lets \`npx tutti explore\` choose the faults; \`npx tutti list tests\` lists what it tries.
# chaos: everything
`;

export const scenarioTemplate = `# Twelve people send a hundred messages in three rooms. Run it with
#   npx tutti run tutti.yaml
summary: People talk over a network without surprises.
protocol: ./echo-room.ts
network:
  latency: { p50: 1ms, p90: 1ms, p99: 1ms, max: 1ms, min: 1ms }
  # A network that surprises: packets overtake each other. Replace the line above with the one below.
  # latency: mobile
  loss: 0%
# The race in echo-room.ts needs two messages within 2ms, which only some seeds have.
workload: { every: 1ms..100ms }

# A search keeps each size that you state. It varies the others, up to rooms of thousands.
# topology: { clients: 6, rooms: [general] }

${chaosHint}
# The faults and their times; \`tutti list faults -v\` lists all kinds.
# faults:
#   - { every: 400ms..900ms, crash: s1, restart: 50ms }

expect: passed
`;

export const protocolTemplate = `// One server numbers each message and sends it to everyone once. It has a race, which \`npx tutti explore\` finds.
import { setTimeout as sleep } from 'node:timers/promises';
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
      if (mine.delete(message.id)) host.observe.outcome(room, message.id, 'acknowledged');
    },
    state: () => ({ unacknowledged: mine }), // only reports see this
  };
}
const server = (clients: number) => (host: Host<Packet>): Process<Packet> => {
  const heads = new Map<string, number>();
  return {
    async receive(_client, { room, message }) {
      const position = (heads.get(room) ?? 0) + 1;
      await sleep(2); // stands for a database write; the next packet may arrive meanwhile
      heads.set(room, position);
      for (let nth = 1; nth <= clients; nth++) host.send(1 + nth, { kind: 'said', room, message, position });
    },
    state: () => ({ heads }),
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

const programScenarioTemplate = () => `# Three people talk in a chat, and one of them is away for a second. Run it with
#   npx tutti run tutti.yaml
summary: Three people talk, and nobody may miss a message.
programs:
  # Your service, as it is. Others reach it as http://server:3000.
  server: { run: ./server.mjs }
  # Simulates a user of the service.
  client: { run: ./client.mjs, role: client, count: 3 }
topology: { rooms: [general] }
workload: { broadcasts: 30, every: 100ms }
${startDateLine()}

# The default is atomic broadcast: ordered, exactly once, to all members, persisted.
# ${manualPage('first-chat')} shows how to get there. If your service claims less:
# guarantees: { to: connected, delivery: at-least-once }
# If a fresh client gets only the newest messages: guarantees: { history: 100 }

${chaosHint}
# The faults and their times; \`tutti list faults -v\` lists all kinds.
faults:
  - { at: 1s, disconnect: client, for: 1s }
  # - { every: 1s..2s, crash: server, restart: 100ms }
`;

function protocolStart(folder: string): Start {
  const path = join(folder, 'tutti.yaml');
  const scenario = shellQuoted(path);
  return {
    templates: [
      {
        path,
        text: `${scenarioTemplate}${startDateLine()}\n`,
        about: 'a scenario: what clients do, and what goes wrong',
      },
      { path: join(folder, 'echo-room.ts'), text: protocolTemplate, about: 'a protocol: one server and its clients' },
    ],
    next: [
      'One run passes, but a search finds a race across the `await` in the server:',
      `  ${tuttiCommand()} run ${scenario}`,
      `  ${tuttiCommand()} explore ${scenario} --stop-on-first`,
    ].join('\n'),
  };
}

function programStart(folder: string): Start {
  const path = join(folder, 'tutti.yaml');
  const copy = (name: string, source: string, about: string) => ({
    path: join(folder, name),
    text: shippedText(`scenarios/${source}`),
    about,
  });
  return {
    templates: [
      { path, text: programScenarioTemplate(), about: 'a scenario: who takes part, and what goes wrong' },
      copy('server.mjs', 'examples/node/http-chat/server.mjs', 'a chat server: replace it with your own service'),
      copy('client.mjs', 'examples/node/http-chat/client.mjs', 'a person who uses it'),
    ],
    next: `Run the scenario, and see which message a client misses:\n  ${tuttiCommand()} run ${shellQuoted(path)}`,
  };
}

const initOptions = {
  app: {
    value: 'file|service',
    help: 'the application: its entry file, or its service in the compose file (default: from the project)',
  },
  client: {
    value: 'kind',
    help: `the client to adapt: ${Object.keys(skeletons).join(', ')} (default: by the language and the dependencies); or that of a server, such as redis`,
  },
  file: {
    short: 'f',
    value: 'file',
    isList: true,
    help: 'a compose file (repeatable; default: COMPOSE_FILE, or else compose.yaml with its override)',
  },
  program: { help: 'write a small Node chat and its client, as an example' },
  ci: { value: 'system', help: 'write a CI workflow for this system (github); an existing scenario is kept' },
} as const;

type InitOptions = OptionValues<typeof initOptions>;

export const initCommand = defineCommand({
  arguments: [
    { syntax: '[folder]', help: 'the folder for the files; a new folder gets a small protocol, as an example' },
  ],
  options: initOptions,
  example: 'tutti init --app src/server.ts --client websocket',
  async action(given, options, terminal) {
    if (options.ci !== undefined) pickOne('--ci', options.ci, ['github']);
    if (options.client !== undefined) pickOne('--client', options.client, Object.keys({ ...skeletons, ...servers }));
    const folder = relative('.', given ?? '.') === '' ? '.' : (given ?? '.');
    requireNodeModules(folder);
    const isProject = isProjectIn(folder, options);
    // An example may lie beside scenarios with other names.
    const isExample = options.program || (!isProject && options.ci === undefined);
    const existing = isExample ? [join(folder, 'tutti.yaml')].find(exists) : scenarioIn(folder);
    if (existing !== undefined && options.ci === undefined) {
      const remedy = `run it with ${tuttiCommand()} explore ${shellQuoted(existing)}, or move it away to start again`;
      throw InputError.of(existing, 'there is a scenario already, so init writes nothing', remedy);
    }
    const start = existing === undefined ? await startIn(folder, isProject, options, terminal) : undefined;
    const templates = start?.templates ?? [];
    requireMissing([...templates.map(({ path }) => path), ...(options.ci === undefined ? [] : [workflowPath(folder)])]);
    writeTemplates(templates, terminal);
    const next = isProject || options.ci !== undefined ? notesOnOlderNodeIn(folder) : [];
    if (start !== undefined) next.push(start.next);
    if (options.ci !== undefined) next.push(writeWorkflow(folder, existing ?? join(folder, 'tutti.yaml'), terminal));
    terminal.print(`\n${next.join('\n\n')}`);
    return ExitCode.ok;
  },
});

/** A folder gets the example of a protocol, unless it holds an application. */
function isProjectIn(folder: string, options: InitOptions): boolean {
  const projectOption = (['app', 'client', 'file'] as const).find((name) => options[name] !== undefined);
  if (options.program && projectOption !== undefined) throw conflictError(optionFlag(projectOption), '--program');
  if (options.program) return false;
  const hasPackage = exists(join(folder, 'package.json')) || languageIn(folder) !== undefined;
  return projectOption !== undefined || hasPackage || usesCompose(folder);
}

async function startIn(folder: string, isProject: boolean, options: InitOptions, terminal: Terminal): Promise<Start> {
  if (isProject) return projectStart(folder, options.file, options, terminal);
  return options.program ? programStart(folder) : protocolStart(folder);
}

function notesOnOlderNodeIn(folder: string): string[] {
  const pin = olderNodeIn(foldersUpToRepository(resolve(folder)));
  if (pin === undefined) return [];
  const lines = [
    `${relative('.', pin.file)} asks for Node ${pin.version}, but tutti runs each \`run:\` program on its own Node (${supportedNodeVersions}).`,
    'If your service needs the older Node, start it with `exec:` or an image.',
    `See "An older Node" in ${manualPage('service')}.`,
  ];
  return [lines.join('\n')];
}

/** Reads the scenario and the files of its programs, so they must be written first. Returns the next steps. */
function writeWorkflow(folder: string, scenario: string, terminal: Terminal): string {
  const { files } = findScenarioFiles([scenario]);
  const needs = needsOf(folder, files);
  writeTemplates([githubWorkflow(folder, relative(folder, scenario), needs)], terminal);
  const hasChaos = files
    .map((each) => readSource(readText(each), each))
    .some((source) => source instanceof SourceDocument && source.document.has('chaos'));
  const { version, file } = needs.node;
  const list = (title: string, lines: readonly string[]) =>
    lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];
  return [
    `The workflow runs ${scenario} on Ubuntu 24.04, with Node ${version}${file === undefined ? '' : `, from ${relative('.', file)}`}.`,
    ...(needs.pythonFile ? [`It takes the version of Python from ${relative('.', needs.pythonFile)}.`] : []),
    ...(needs.packages.length === 0 ? [] : [`It installs ${needs.packages.join(', ')}.`]),
    ...list('It builds with:', needs.build),
    ...list('Compare BUILD with your own commands:', needs.doubts),
    ...list('It does not provide all that the scenario needs. Complete PACKAGES or BUILD:', needs.gaps),
    ...(hasChaos ? [] : [`Add \`chaos: everything\` to ${scenario}: without chaos, the job for pull requests fails.`]),
    `Commit the workflow, ${packageManagerIn(folder).name === 'pnpm' ? 'pnpm-workspace.yaml, ' : ''}your lock file and the archive of tutti.`,
    `Manual: ${manualPage('ci')}`,
  ].join('\n');
}

/** @throws InputError if one of the files exists already. */
function requireMissing(paths: readonly string[]): void {
  const remedy = 'move or delete the file, and repeat the command';
  const errors = paths
    .filter(exists)
    .map((path) => usageError(path, 'this file exists already, and init does not overwrite files', remedy));
  if (errors.length > 0) throw new InputError(errors);
}

/** Writes all files or none. */
function writeTemplates(files: readonly Template[], { colors, print }: Terminal): void {
  try {
    for (const { path, text } of files) {
      createFolder(dirname(path));
      writeAtomically(path, [text]);
    }
  } catch (error) {
    // Remove the files written so far, so that the user can repeat the command, for example after freeing disk space.
    for (const { path } of files) removeIfPossible(path);
    throw error;
  }
  for (const { path, about } of files) print(`${colors.good('✓')} ${shellQuoted(path)}  ${about}`);
}
