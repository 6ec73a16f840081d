/** `chaos: everything` from end to end. `npm run bench search all-mutants` measures it with all mutants. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { replay, type SimulateOptions, shrink, simulate } from '../../../src/api/index.ts';
import { protocolTemplate } from '../../../src/cli/commands/init.ts';
import { withoutCoverageGaps } from '../../../src/judge/index.ts';
import { isRecordedFault } from '../../../src/scenario/index.ts';
import { ruleOf } from '../../support/results.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function firstViolation(scenario: Parameters<typeof simulate>[0], property: string, options: SimulateOptions = {}) {
  for (let seed = 1; seed <= 20; seed++) {
    const run = simulate(scenario, { ...options, seed });
    if (ruleOf(run)?.startsWith(property)) return run;
  }
  throw new Error(`20 seeds do not violate ${property}`);
}

it.each(['raft-chat', 'chat-server'])('%s passes', (protocol) => {
  const runs = Array.from({ length: 4 }, (_, seed) => simulate({ protocol, chaos: 'everything' }, { seed }));
  // A run has a gap in its coverage if an operator deletes its only room early.
  expect(runs.filter((run) => withoutCoverageGaps(run).verdict !== 'passed')).toEqual([]);
});

it('a failure has the drawn case, and shrinking takes its settings away', () => {
  const run = firstViolation('scenarios/protocols/everything.yaml', 'exactly-once', { mutant: 'new-id-on-resend' });
  const found = run.failure()!.case;
  expect(found.isDrawn).toBe(true);
  const small = shrink(run);
  expect(replay(small).answer).toBe('occurs');
  expect(small.case.faults.every(isRecordedFault)).toBe(true);
  expect(Object.keys(small.case.settings).length).toBeLessThanOrEqual(Object.keys(found.settings).length / 2);
});

it('a protocol file needs no scenario', () => {
  const file = join(temporaryFolder(), 'planted.ts');
  // The example fails under many faults, but only the planted bug throws.
  const bug = "if (heads.size > 1) throw new Error('a second room');";
  writeFileSync(file, protocolTemplate.replace('heads.set(room, position);', `$& ${bug}`));
  expect(firstViolation(file, 'contract').findings[0]?.description).toContain('a second room');
});

it('finds the message that a plain Socket.IO chat loses', () => {
  const programs = {
    server: { run: 'test/support/fixtures/chats/socketio/plain.js' },
    client: { run: 'test/support/fixtures/chats/socketio/client.js', role: 'client', count: 3 },
  } as const;
  expect(firstViolation({ programs, chaos: 'everything' }, 'all-or-nothing').findings[0]?.description).toContain(
    'never delivered',
  );
});

it('a durable client delivers although its cursors alone exceed storeBytes', () => {
  const settings = { durable: 1, storeBytes: 64 };
  const scenario = { summary: 'Many cursors.', protocol: 'raft-chat', topology: { clients: 1, rooms: 4 }, settings };
  expect(simulate(scenario).verdict).toBe('passed');
});
