/** The lines that the first run prints while it is under way. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import type { Milestone } from '../../../src/run/milestones.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { explainableRun, withEvidence } from '../../../src/search/load/explainable-run.ts';
import { startTutti, tutti } from '../../support/command.ts';
import { chaosChat } from '../../support/fixture-chat.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';

function chatWith(traits: string) {
  const written = { chaos: undefined, topology: { rooms: ['general'] }, workload: { broadcasts: 5, every: '100ms' } };
  const folder = chaosChat(traits, { ...written, heal: { within: '10s' } });
  return prepareScenario(join(folder, 'chat.yaml'), {});
}

function watch(prepared: ReturnType<typeof chatWith>) {
  const milestones: Milestone[] = [];
  const result = withEvidence(
    explainableRun({
      system: prepared,
      case: caseOf(prepared.scenario, '1'),
      onMilestone: (each) => milestones.push(each),
    }),
  );
  return { result, kinds: milestones.map(({ kind }) => kind) };
}

it('a run reports its milestones, and stays the same run', () => {
  const prepared = chatWith('double no-dedupe');
  const { result, kinds } = watch(prepared);
  const { digest, findings } = withEvidence(explainableRun({ system: prepared, case: caseOf(prepared.scenario, '1') }));
  expect(kinds).toEqual(['boot', 'login', 'delivery']);
  expect(result).toMatchObject({ digest, findings });
});

it.each(['0', '1'])('Ctrl-C keeps the finding that the first run has announced, with %s workers', async (workers) => {
  const folder = chaosChat('double no-dedupe');
  const interruptAt = () => command.out().includes('✗ duplicated');
  const command = startTutti(folder, ['explore', 'chat.yaml', '-w', workers, '--reporter', 'junit'], { interruptAt });
  expect((await command.ended).code).toBe(130);
  expect(readdirSync(join(folder, 'failures'))).toContainEqual(expect.stringMatching(/duplicated.*\.json$/));
  expect(readFileSync(join(folder, 'failures/junit.xml'), 'utf8')).toContain('<failure');
});

it('tutti list tests reports its run on stderr, and estimates the smoke tests', async () => {
  const { out, err } = await tutti(chaosChat('', { chaos: ['disconnects'] }), ['list', 'tests', 'chat.yaml']);
  expect(err.match(/first run: /g)).toHaveLength(3);
  expect(out).toMatch(/Reduced.* no second room/s);
  expect(out).toMatch(/The smoke tests take roughly [1-9]/);
});

it('a test that tutti list tests names can be printed, and replayed as tutti run executes it', async () => {
  const folder = chaosChat('', { chaos: ['disconnects'] });
  const command = (...words: string[]) => tuttiIn(folder, words);
  const { out } = await command('list', 'tests', 'chat.yaml', '--test', 'line-breaks', '--verbose');
  const [, name = ''] = /^# (line-breaks.*)$/m.exec(out) ?? [];
  expect(out).toMatch(/^tests:\n {2}- /m);
  const replayed = JSON.parse((await command('replay', 'chat.yaml', '--test', name, '--json')).out);
  const ran = JSON.parse((await command('run', 'chat.yaml', '--test', name, '--json')).out);
  expect(replayed).toMatchObject({ verdict: 'passed', events: ran.scenarios[0].counters.events });
  expect(await command('replay', 'chat.yaml', '--test', 'smoke')).toMatchObject({
    code: 2,
    err: expect.stringContaining('a replay makes one run'),
  });
});
