import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../../src/api/inputs.ts';
import { knownNamesOf } from '../../../../src/run/index.ts';
import { faultKinds, faultSchema } from '../../../../src/scenario/faults/index.ts';
import { printFault } from '../../../../src/scenario/faults/print.ts';
import { formatError, parseScenario } from '../../../../src/scenario/index.ts';
import { registry } from '../../../../src/search/load/built-in-protocols.ts';
import { withGenerated } from '../../../../src/search/load/generated.ts';
import { executePrepared, prepareWith } from '../../../../src/search/load/prepare.ts';
import { scheduleOfSeed } from '../../../../src/simulator/random/index.ts';
import { shippedFiles } from '../../../support/shipped.ts';

const names = knownNamesOf(registry.values());

function parse(text: string, file: string) {
  const parsed = parseScenario(text, file, names);
  if ('errors' in parsed) throw new Error(parsed.errors.map(formatError).join('\n'));
  return parsed;
}

it.each([...shippedFiles])('the printed rules of %s are read back unchanged', (_, file) => {
  const { scenario, data } = parse(readFileSync(file, 'utf8'), file);
  const printed = JSON.stringify({ ...data, faults: scenario.faults.map(printFault) });
  expect(parse(printed, file).scenario.faults).toEqual(scenario.faults);
});

it.each(faultKinds)('the printed defaults of $verb are read back unchanged', ({ verb, takes }) => {
  const rule = faultSchema.parse({ at: '1s', [verb]: takes === 'cut' ? { zone: 'any' } : 'q1' });
  expect(faultSchema.parse(printFault(rule))).toEqual(rule);
});

it.each([
  { in: 'first', phase: 2, at: '0s', trips: 0.5, pause: ['server'], for: '1s', through: 3, 'at-least': 0 },
  { after: { sent: 'append' }, nth: 2, times: 3, wait: '0s..1ms', from: '1s', until: '2s', wipe: 'it' },
  { every: '1s', crash: { leader: { shard: 2 } }, restart: 'never', 'at-least': { count: 2, of: '50%' } },
])('prints %j as it was written', (entry) => {
  expect(printFault(faultSchema.parse(entry))).toStrictEqual(entry);
});

it('the data of a generated scenario replays with the same digest', () => {
  const prepared = prepareScenario({ protocol: 'chat-server', faults: [{ at: '50ms', pause: 'server' }] }, {});
  const generated = withGenerated(prepared, {
    data: prepared.data,
    faults: [
      {
        for: { max: 90_000, min: 1_000 },
        silent: false,
        target: { role: 'client', kind: 'one' },
        verb: 'disconnect',
        atLeast: undefined,
        timing: { atUs: 100_000, kind: 'at' },
      },
    ],
  });
  const { result } = executePrepared(generated, scheduleOfSeed('1'));
  expect(generated.scenario.faults.map(({ verb }) => verb)).toEqual(['pause', 'disconnect']);
  const replayed = executePrepared(prepareWith(prepared, generated.data)!, scheduleOfSeed('1')).result;
  expect(replayed.digest).toBe(result.digest);
});

it('checks typed rules against the other sections', () => {
  const faults = [faultSchema.parse({ at: '1s', crash: 'c99' })];
  expect(parseScenario({ data: { protocol: 'chat-server' }, faults }, 'generated', names)).toMatchObject({
    errors: [{ message: expect.stringContaining('c99') }],
  });
});
