import { expect, it } from 'vitest';
import { checkHistory } from '../../../../src/run/logs/check.ts';
import { Recording } from '../../../../src/run/logs/recording.ts';

/** The messages a to e are sent a second apart. The final read follows a second later. */
function checkRead(history: string | number, returned: string, extra: object = {}, faults: readonly object[] = []) {
  const lines = [
    { event: 'options', history, complete: true, ...extra },
    { event: 'joined', node: 'c1', time: 0 },
    ...faults,
    ...[...'abcde'].flatMap((message, index) =>
      ['broadcast', 'acknowledged', 'delivered'].map((event, step) => ({
        event,
        node: 'c1',
        message,
        time: index * 1000 + step,
      })),
    ),
    { event: 'read', node: 'c1', messages: [...returned], time: 5000 },
  ];
  const recording = new Recording();
  recording.read(
    'log',
    lines.map((line) => JSON.stringify(line)),
  );
  expect(recording.errors).toEqual([]);
  return checkHistory(recording, {});
}

it.each([
  ['all', 'cde', 'ab'],
  [3, 'cde', ''],
  [3, 'acde', ''],
  [3, 'de', 'c'],
  [3, 'abce', 'd'],
  [3, 'abc', 'de'],
  [3, '', 'cde'],
  ['2500ms', 'de', ''],
  ['2500ms', 'e', 'd'],
  ['none', '', ''],
  ['none', 'ce', 'd'],
])('with history %s, a final read of "%s" has lost "%s"', (history, returned, lost) => {
  const { findings } = checkRead(history, returned);
  expect(findings.flatMap(({ affectedMessageIds }) => affectedMessageIds)).toEqual([...lost]);
});

it('counts the messages that retention has removed', () => {
  expect(checkRead(3, 'cde').counts.exempted).toMatchObject([{ reason: 'retention', count: 2 }]);
});

it('advises no shorter history if the oldest messages are missing', () => {
  expect(checkRead('all', 'cde').findings).toEqual([expect.not.objectContaining({ notes: expect.anything() })]);
});

it('lets the duplicates of a message fill a bounded history only if a fault explains a retry', () => {
  const lostWith = (faults: readonly object[]) =>
    checkRead(3, 'eee', { delivery: 'at-least-once' }, faults).findings.flatMap((each) => each.affectedMessageIds);
  expect(lostWith([])).toEqual(['c', 'd']);
  expect(lostWith([{ event: 'fault', scope: 'client', node: 'c1', time: 0 }])).toEqual([]);
});
