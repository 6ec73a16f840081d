/**
 * Small programs that start wherever tutti works. If a user's program does not start, tutti runs the known good program
 * of the same kind. If that one fails too, the cause is tutti or the real machine, and the run has no finding.
 */
import { assert, defined } from '../base/assert.ts';
import { parseScenario } from '../scenario/parse.ts';
import type { ProgramPlan } from '../scenario/types.ts';

const nodeSource = `import { readdirSync } from 'node:fs';
import { createServer, get } from 'node:http';
import 'tutti/user';
import port from './port.cjs';
if (readdirSync('/app').length === 0) throw new Error('the project is not mounted');
process.exitCode = 1;
createServer((_, response) => response.end()).listen(port, () => get({ port }, () => process.exit(0)));
`;

const nodeProgram = (run: string) => ({
  definition: { run, files: { [run]: nodeSource, '/tmp/port.cjs': 'module.exports = 80;' } },
  remedy: 'install tutti and its dependencies again, try the current LTS version of Node, or run tutti in a container',
});

const knownGoodPrograms = {
  JavaScript: nodeProgram('/tmp/known-good.mjs'),
  TypeScript: nodeProgram('/tmp/known-good.mts'),
  Linux: {
    definition: { exec: ['/bin/sh', '-ec', 'echo true > /tmp/script; /bin/sh /tmp/script; exit'] },
    remedy:
      'run tutti on an ordinary Linux kernel, without emulation or a further sandbox, for example in a virtual machine',
  },
};

type Kind = keyof typeof knownGoodPrograms;

/** The kinds whose known good program has worked in this thread. */
const provenKinds = new Set<Kind>();

function kindOf({ run }: ProgramPlan): Kind {
  if (run === undefined) return 'Linux';
  return /\.[cm]?tsx?$/.test(run) ? 'TypeScript' : 'JavaScript';
}

function planOf(kind: Kind): ProgramPlan {
  const data = { programs: { 'known-good': knownGoodPrograms[kind].definition }, workload: { broadcasts: 0 } };
  const names = { protocols: new Map(), properties: [], findings: [], counters: [] };
  const parsed = parseScenario(JSON.stringify(data), 'known-good.yaml', names);
  assert(!('errors' in parsed), 'the scenario of a known good program is valid');
  return defined(parsed.scenario.programs?.[0], 'the known good program');
}

/**
 * Describes why tutti cannot start programs like `failed`. Undefined if it can. `run` executes a program alone, and
 * returns its failure, if any.
 */
export function tryKnownGood(failed: ProgramPlan, run: (plan: ProgramPlan) => string | undefined): string | undefined {
  const kind = kindOf(failed);
  const failure = provenKinds.has(kind) ? undefined : run(planOf(kind));
  if (failure === undefined) {
    provenKinds.add(kind);
    return undefined;
  }
  const machine = `Node ${process.versions.node}, ${process.platform} on ${process.arch}`;
  return [
    `tutti cannot start ${kind} programs on this machine (${machine}), so your system was not tested.`,
    `${failed.name} did not start, and tutti's own known-good test program also ${failure}`,
    `To fix this, ${knownGoodPrograms[kind].remedy}. If that does not help, please report this message`,
  ].join('\n');
}
