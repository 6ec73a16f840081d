import { describe, expect, it } from 'vitest';
import { explainFinding } from '../../../src/explain/index.ts';
import { type FinishedRun, runCase, traceOf } from '../../../src/run/index.ts';
import { factsOf } from '../../support/block.ts';
import { inlineScenario } from '../../support/inline-scenario.ts';
import { statedOptions } from '../../support/run-options.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const everything = { keepsTrace: true, recordDecisions: true, checkpoints: { every: 1 } };

/** A function cannot be cloned, and an instance of a class loses its type. */
function expectPlain(finished: FinishedRun): void {
  expect(structuredClone(finished)).toStrictEqual(finished);
}

describe('a finished run of a protocol', () => {
  const forgetful = inlineScenario(
    `protocol: chat-server, mutant: ack-before-sync, topology: { clients: 2 }, workload: { broadcasts: 4 },
    faults: [{ after: { sent: ack }, nth: 3, power-loss: it, restart: 50ms }]`,
  );
  const options = statedOptions(forgetful);

  it('is plain data', () => {
    expectPlain(runCase({ ...options, ...everything }));
  });

  it('has no record of each node or event unless it is asked for one', () => {
    expect(runCase(options).details).toMatchObject({ nodes: undefined, trace: undefined });
  });
});

describe('a finished run of programs', () => {
  const files = {
    'client.cjs': `const { user } = require('tutti/user');
      const socket = require('net').connect(3000, 'server');
      user.on('broadcast', ({ text }) => {
        socket.write(text + '\\n');
        user.acknowledged(text);
      });
      require('readline').createInterface({ input: socket }).on('line', (text) => user.delivered('general', text));`,
    'server.cjs': `require('net').createServer((socket) => {
        require('readline').createInterface({ input: socket }).on('line', (line) => {
          require('fs').appendFileSync('log', ' '.repeat(5000) + line);
          if (!line.startsWith('c1-1')) socket.write(line + '\\n');
        });
      }).listen(3000);`,
  };
  const scenario = {
    programs: { server: { run: './server.cjs' }, client: { run: './client.cjs', role: 'client', after: ['server'] } },
    topology: { rooms: ['general'] },
    guarantees: { persisted: false },
    operations: [{ at: '1s', client: 'c1', broadcast: 'general', count: 2, every: '10ms' }],
    heal: { within: '2s' },
  };

  it('is plain data, from which the evidence gets its facts', () => {
    const finished = runCase({ ...runAlone(temporaryFolder(files), '', { scenario }).runOptions, ...everything });
    expectPlain(finished);
    const { result, details } = structuredClone(finished);
    const { evidence } = explainFinding(traceOf(details), result, result.findings[0]!);
    expect(factsOf(evidence)).toMatch(/^server had c1-1 as bytes in log/m);
  });
});
