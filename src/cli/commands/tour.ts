/** `tutti tour`, which `npm start` runs: shows in half a minute what tutti does, with real runs. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Run, simulate } from '../../api/simulate.ts';
import { createFolder, writeAtomically } from '../../files/write.ts';
import { runOptionsOf } from '../../harness/prepare.ts';
import { formatCount, pluralize, shortDuration, violationLines } from '../../report/index.ts';
import { signatureOf } from '../../run/index.ts';
import { formatError } from '../../scenario/index.ts';
import { fileProblem } from '../errors.ts';
import { ExitCode } from '../exit-codes.ts';
import { defaultFolder, defineCommand } from '../options.ts';
import { runPage } from '../pictures.ts';
import type { Terminal } from '../terminal.ts';

/** People talk. A server loses power right after it has applied the 20th message. */
const powerLoss = {
  name: 'tour',
  summary: 'A server loses power while people talk.',
  topology: { clients: 4, rooms: 1 },
  workload: { broadcasts: 100, every: '5ms..15ms' },
  faults: [{ after: { observed: 'applied' }, nth: 20, 'power-loss': 'it', restart: '10ms..30ms' }],
};

const largeRoom = {
  name: 'large-room',
  summary: 'A leader crashes while 10,000 people are in one room.',
  protocol: 'rooms',
  topology: { gateways: 10, clients: 10_000, rooms: 1 },
  workload: { broadcasts: 100, every: '10ms' },
  faults: [{ at: '500ms', crash: 'leader', restart: '1s' }],
};

const maxSeeds = 100;

export const tourCommand = defineCommand({
  arguments: [],
  options: {},
  example: 'tutti tour',
  action: async (_options, terminal) => {
    await showLostMessage(terminal);
    await showSameFaults(terminal);
    await showLargeRoom(terminal);
    terminal.print(nextSteps);
    return ExitCode.asExpected;
  },
});

async function showLostMessage(terminal: Terminal): Promise<void> {
  const { colors } = terminal;
  terminal.print(
    colors.strong('1. A chat server confirms messages before they are on its disk. Then the power fails.'),
  );
  await nextTurn();
  const scenario = { ...powerLoss, protocol: 'chat-server', mutant: 'ack-before-sync' };
  let run: Run;
  let seed = 0;
  do run = simulate(scenario, { seed: ++seed });
  while (run.violations.length === 0 && seed < maxSeeds);
  if (run.violations.length === 0) throw new Error('the chat server of the tour lost no message');
  terminal.print(
    [
      '',
      ...violationLines(run, colors).map((line) => (line === '' ? '' : ` ${line}`)),
      '',
      `   Found with seed ${seed}. The same seed always gives the same run.`,
      `   ${writeReport(run)}`,
      '',
    ].join('\n'),
  );
}

/** Returns a sentence for the user. The tour goes on if the folder cannot be written. */
function writeReport(run: Run): string {
  const file = `${defaultFolder}/tour.html`;
  const options = runOptionsOf(run.prepared, run.schedule);
  try {
    createFolder(defaultFolder);
    // The page replays the run, and must get the same signature.
    writeAtomically(file, [runPage({ options, folder: '.', signature: signatureOf(run), involvedNodes: [] })]);
    return `See it: open ${file} in a browser.`;
  } catch (error) {
    return formatError(fileProblem(error));
  }
}

async function showSameFaults(terminal: Terminal): Promise<void> {
  terminal.print(terminal.colors.strong('2. The same power loss, on servers that sync first.'));
  terminal.print('');
  for (const protocol of ['chat-server', 'rooms']) {
    await nextTurn();
    const run = simulate({ ...powerLoss, protocol });
    terminal.print(
      `   ${outcomeOf(run, terminal)}  ${pluralize(run.faults.get('power-loss') ?? 0, 'power loss', 'power losses')}`,
    );
  }
  terminal.print('');
}

async function showLargeRoom(terminal: Terminal): Promise<void> {
  terminal.print(terminal.colors.strong('3. 10,000 people in one room. The leader of its replicas crashes.'));
  terminal.print('');
  await nextTurn();
  const startedMs = performance.now();
  const run = simulate(largeRoom);
  const seconds = shortDuration((performance.now() - startedMs) * 1_000);
  terminal.print(`   ${outcomeOf(run, terminal)}  in ${seconds}`);
  terminal.print('');
}

/** `✓ held  rooms        1,234 deliveries checked` */
function outcomeOf({ verdict, protocol, deliveries }: Run, { colors }: Terminal): string {
  const mark = verdict === 'held' ? colors.good('✓') : colors.bad('✗');
  return `${mark} ${verdict}  ${protocol.padEnd(11)}  ${formatCount(deliveries).padStart(9)} deliveries checked`;
}

const nextSteps = `Next:
  npx tutti init --program my-chat      your own Node service, from a working example
  npx tutti run scenarios               every shipped scenario: what fails on purpose, and what must hold
  npx tutti explore scenarios --for 1m  many seeds on all cores; failures become small files`;
