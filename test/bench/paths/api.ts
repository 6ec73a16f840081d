/** The paths of the API. Each is a small program, so its time includes the import of tutti. */
import { readFileSync } from 'node:fs';
import { afterFailure, failureFile, fewMessages, messages, seeds } from './commands.ts';
import { chaos, longChat, scenarioFiles, writtenChat } from './inputs.ts';
import { type Invocation, type Path, passAndFail } from './path.ts';

/** The code calls `end` with a verdict, so that the exit code shows it. */
function calling(code: string, invocation: Omit<Invocation, 'command'>): Invocation {
  const program = `
    import * as tutti from 'tutti';
    const end = ({ verdict }) => { process.exitCode = { passed: 0, failed: 1 }[verdict] ?? 3; };
    ${code}`;
  return { ...invocation, edits: { ...invocation.edits, 'call.mjs': program }, command: 'node call.mjs' };
}

const reportedRun = `const run = tutti.simulate('tutti.yaml'); console.log(tutti.reportText(run)); end(run);`;

const shrunkFailure = `console.log(tutti.shrink(tutti.loadFailure('${failureFile}')).counterexample);`;

const property = (runs: number) => `
  import * as fc from 'fast-check';
  import { scenarios } from 'tutti/fast-check';
  const holds = (scenario) => tutti.simulate(scenario).verdict !== 'failed';
  const checked = fc.assert(fc.property(scenarios('tutti.yaml'), holds), { seed: 1, numRuns: ${runs} });
  end({ verdict: await checked.then(() => 'passed', () => 'failed') });`;

const vitestFile = `
  import { simulate } from 'tutti';
  import 'tutti/vitest';
  import { expect, it } from 'vitest';
  it('loses no message', () => expect(simulate('tutti.yaml')).toPass(), 600_000);`;

/** Vitest would otherwise transform the linked checkout, as it never does with an installed package. */
const vitestConfig = `export default { test: { server: { deps: { external: [/\\/dist\\//] } } } };`;

function protocolFiles() {
  const source = readFileSync('src/protocols/textbook/zab.ts', 'utf8');
  return { 'zab.ts': source.replace('../../contract/index.ts', 'tutti/contract') };
}

export const apiPaths: readonly Path[] = [
  {
    name: 'api/loadScenario',
    size: [500, 'operations'],
    exitCode: 0,
    invocation: (count) => calling(`tutti.loadScenario('tutti.yaml');`, { files: scenarioFiles(writtenChat(count)) }),
  },
  {
    name: 'api/loadProtocol',
    exitCode: 0,
    invocation: () => calling(`tutti.loadProtocol('./zab.ts');`, { files: protocolFiles() }),
  },
  ...passAndFail('api/simulate+reportText', messages, (size, version) =>
    calling(reportedRun, { files: scenarioFiles(longChat(size, version)) }),
  ),
  ...passAndFail('api/explore', seeds, (count, version) =>
    calling(`end(await tutti.explore('tutti.yaml', { tests: ['random'], seeds: ${count} }));`, {
      files: scenarioFiles(chaos(version)),
    }),
  ),
  ...passAndFail('api/replay', messages, (size, version) =>
    calling(`end(tutti.replay('${failureFile}'));`, afterFailure('', size, version)),
  ),
  {
    name: 'api/loadFailure+shrink',
    size: fewMessages,
    exitCode: 0,
    invocation: (size) => calling(shrunkFailure, afterFailure('', size)),
  },
  ...passAndFail('api/scenarios', seeds, (runs, version) =>
    calling(property(runs), { files: scenarioFiles(chaos(version)) }),
  ),
  ...passAndFail('api/toPass', fewMessages, (size, version) => ({
    files: {
      ...scenarioFiles(longChat(size, version)),
      'chat.test.mjs': vitestFile,
      'vitest.config.mjs': vitestConfig,
    },
    command: 'node node_modules/vitest/vitest.mjs run --pool threads',
  })),
];
