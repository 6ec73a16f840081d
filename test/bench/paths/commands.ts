/** The paths of the command `tutti`. Searches run in one thread, so that the number of cores does not matter. */
import { asyncSource } from '../async-source.ts';
import {
  chaos,
  chatLog,
  type Files,
  largeRoom,
  logFiles,
  longChat,
  manyFaults,
  manyPeers,
  manyRooms,
  manyScenarios,
  programFiles,
  scenarioFiles,
  type Version,
  withPercentile,
} from './inputs.ts';
import { type Invocation, type Path, passAndFail, type Size } from './path.ts';

export const messages: Size = [500, 'messages'];
/** For a path that makes many runs. */
export const fewMessages: Size = [100, 'messages'];
export const seeds: Size = [10, 'seeds'];
const lines: Size = [10_000, 'lines'];

export const failureFile = 'failures/first.json';

/** A project with the failure of a long chat, as it was found. The version `pass` then fixes the bug. */
export function afterFailure(command: string, size: number, version: Version = 'fail'): Invocation {
  return {
    files: scenarioFiles(longChat(size, 'fail')),
    setup: `tutti run; mv "$(ls failures/*lost*.json | head -n 1)" ${failureFile}`,
    edits: scenarioFiles(longChat(size, version)),
    command,
  };
}

function onScenario(command: string, scenarioOf: (size: number, version: Version) => object) {
  return (size: number, version: Version): Invocation => ({ files: scenarioFiles(scenarioOf(size, version)), command });
}

function onFiles(command: string, filesOf: (size: number, version: Version) => Files) {
  return (size: number, version: Version): Invocation => ({ files: filesOf(size, version), command });
}

function onFailure(name: string, size: Size, command: string, exitCode: number): Path {
  return { name, size, exitCode, invocation: (count) => afterFailure(command, count) };
}

function passing(name: string, size: Size, filesOf: (count: number) => Files, command = 'tutti run'): Path {
  return { name, size, exitCode: 0, invocation: (count) => ({ files: filesOf(count), command }) };
}

function withoutInput(name: string, command: string): Path {
  return { name, exitCode: 0, invocation: () => ({ files: {}, command }) };
}

const run = [
  ...passAndFail('run/messages', messages, onScenario('tutti run --reporter html,junit,json', longChat)),
  ...passAndFail('run/users', [100, 'users'], onScenario('tutti run', largeRoom)),
  ...passAndFail('run/rooms', [30, 'rooms'], onScenario('tutti run', manyRooms)),
  passing('run/peers', [2_000, 'peers'], (count) => scenarioFiles(manyPeers(count))),
  passing('run/faults', [200, 'faults'], (count) => scenarioFiles(manyFaults(count))),
  passing('run/async', messages, (count) => ({
    'own.ts': asyncSource,
    ...scenarioFiles({ protocol: './own.ts', workload: { broadcasts: count, every: '1ms' } }),
  })),
  ...passAndFail('run/percentile', messages, onScenario('tutti run', withPercentile)),
  ...passAndFail('run/scenarios', [2, 'files'], onFiles('tutti run scenarios', manyScenarios)),
  ...passAndFail('run/programs', [50, 'messages'], onFiles('tutti run', programFiles)),
];

const searches = [
  ...passAndFail('explore/seeds', seeds, (count, version) => ({
    files: scenarioFiles(chaos(version)),
    command: `tutti explore --workers 0 --test random --seeds ${count}`,
  })),
  ...passAndFail('explore/messages', fewMessages, onScenario('tutti explore --workers 0 --seeds 3', longChat)),
  // The failure is old, so the gate passes.
  ...passAndFail(
    'explore/base',
    [2, 'seeds'],
    (count, version) => ({
      files: { ...scenarioFiles(longChat(100, version)), ...scenarioFiles(longChat(100, version), 'base/tutti.yaml') },
      command: `tutti explore --workers 0 --seeds ${count} --no-shrink --base base`,
    }),
    0,
  ),
  ...passAndFail('merge', [4, 'seeds'], (count, version) => ({
    files: scenarioFiles(longChat(100, version)),
    setup: `for i in 1 2; do tutti explore --workers 0 --seeds ${count} --no-shrink --shard $i/2 --out shards/$i; done`,
    command: 'tutti merge shards --reporter html,junit',
  })),
  ...passAndFail(
    'compare/values',
    [2, 'values'],
    (count, version) => ({
      files: scenarioFiles(longChat(100, version)),
      command: `tutti compare --workers 0 --scenario tutti.yaml --vary topology.clients=$(seq -s , 2 ${count + 1})`,
    }),
    0,
  ),
  {
    name: 'compare/protocols',
    size: [2, 'seeds'],
    exitCode: 0,
    invocation: (count) => ({ files: {}, command: `tutti compare --workers 0 --seeds ${count} skeen eager-reliable` }),
  },
] satisfies Path[];

const failures = [
  ...passAndFail('replay/text', messages, (size, version) =>
    afterFailure(`tutti replay ${failureFile}`, size, version),
  ),
  onFailure('replay/pictures', messages, `tutti replay ${failureFile} --html run.html --svg run.svg`, 1),
  onFailure('replay/exports', messages, `tutti replay ${failureFile} --trace run.jsonl --history log.jsonl`, 1),
  onFailure('replay/follow', messages, `tutti replay ${failureFile} --follow c1`, 1),
  onFailure('replay/shrink', fewMessages, `tutti replay ${failureFile} --shrink`, 0),
  ...passAndFail('keep', fewMessages, (size, version) => afterFailure(`tutti keep ${failureFile}`, size, version)),
  onFailure('accept', messages, `tutti accept ${failureFile} --reason 'ticket 123'`, 0),
  // A page holds at most 30,000 events.
  onFailure('play', [50, 'messages'], `tutti play ${failureFile}`, 0),
];

const checks = [
  ...passAndFail('check/file', lines, (length, version) => ({
    files: logFiles(chatLog(length, version)),
    command: 'tutti check chat.jsonl --html chat.html',
  })),
  {
    name: 'check/without-joined',
    size: lines,
    exitCode: 1,
    invocation: (length) => ({
      files: logFiles(chatLog(length, 'pass').filter(({ event }) => event !== 'joined' && event !== 'left')),
      command: 'tutti check chat.jsonl',
    }),
  },
  // A hundred lines share each time.
  passing(
    'check/equal-times',
    lines,
    (length) =>
      logFiles(chatLog(length, 'pass', Infinity).map((line) => ({ ...line, time: Math.ceil(line.time / 100) }))),
    'tutti check chat.jsonl',
  ),
  {
    name: 'check/machines',
    size: lines,
    exitCode: 0,
    invocation: (length) => ({
      // Nobody joins late, because several files would not show which messages that user must get.
      files: logFiles(chatLog(length, 'pass', Infinity), ({ node }) => `machine-${node.at(-1)}.jsonl`),
      command: 'tutti check machine-*.jsonl',
    }),
  },
] satisfies Path[];

/** `port` is the first of the ports that a local cluster needs. */
function cluster(port: number): Path {
  const command = (count: number) => `
    node node_modules/tutti/dist/cli/main.js cluster serve --port ${port} > serve.log & server=$!
    until grep -q 'cluster chat' serve.log; do kill -0 $server || exit 2; sleep 0.2; done
    seq ${count} | tutti cluster chat; code=$?
    kill $server; wait $server; exit $code`;
  return {
    name: 'cluster',
    size: [100, 'messages'],
    exitCode: 0,
    invocation: (count) => ({ files: {}, command: command(count) }),
  };
}

export function commandPaths(freePort: number): readonly Path[] {
  return [
    ...run,
    ...searches,
    ...failures,
    ...checks,
    {
      name: 'list',
      size: [20, 'files'],
      exitCode: 0,
      invocation: (count) => ({ files: manyScenarios(count, 'pass'), command: 'tutti list scenarios' }),
    },
    withoutInput('init', 'tutti init example'),
    withoutInput('tour', 'tutti tour'),
    cluster(freePort),
  ];
}
