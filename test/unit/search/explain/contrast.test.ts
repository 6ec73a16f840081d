import { describe, expect, it } from 'vitest';
import { elementsOf } from '../../../../src/failures/shrink/elements.ts';
import { shrink } from '../../../../src/failures/shrink/index.ts';
import { scheduleOfSeed } from '../../../../src/index.ts';
import { eventListOf } from '../../../../src/run/event-list.ts';
import type { TimelineStep } from '../../../../src/run/result.ts';
import { prepareWith, runOptionsOf } from '../../../../src/scenario/loader/prepare.ts';
import { contrastOf, sideBySide } from '../../../../src/search/explain/contrast.ts';
import { failing, forgets, preparedOf, resends } from '../../../support/failures.ts';

/** `12 text`: a step at 12us; with `!` or `x` before it, a fault or what objects. */
function steps(...told: readonly string[]): readonly TimelineStep[] {
  return told.map((line, nth) => {
    const [, sign, atUs, text = ''] = /^([!x]?)(\d+) (.*)$/.exec(line) ?? [];
    const mark = sign === '!' ? 'fault' : sign === 'x' ? 'violation' : undefined;
    return { atUs: Number(atUs), event: nth + 1, text, mark };
  });
}

function told(failing: readonly TimelineStep[], holding: readonly TimelineStep[]) {
  const { rows, alike } = sideBySide(failing, holding);
  return [...rows.map((row) => `${row.atUs} ${row.failing?.text ?? '-'} | ${row.holding?.text ?? '-'}`), alike];
}

describe('two runs side by side', () => {
  it('show the events of only one run, by time', () => {
    expect(told(steps('!1 a', '5 c', '7 e'), steps('3 b', '5 d', '9 f'))).toEqual([
      '1 a | -',
      '3 - | b',
      '5 c | d',
      '7 e | -',
      '9 - | f',
      0,
    ]);
  });

  it('leave out events that both have at the same time', () => {
    expect(told(steps('1 a', '2 b', '2 b', '3 c'), steps('1 a', '2 b', '4 c'))).toEqual([
      '2 b | -',
      '3 c | -',
      '4 - | c',
      2,
    ]);
    expect(told(steps('1 a'), steps('1 a'))).toEqual([1]);
  });

  it('show an event of the timeline, even if both runs have it', () => {
    const { rows } = sideBySide(steps('1 a', '2 b'), steps('1 a', '2 b'), new Set(['2 b']));
    expect(rows).toMatchObject([{ failing: { text: 'b' }, holding: { text: 'b' } }]);
  });

  it('show the violation, even if the other run has the same event', () => {
    expect(told(steps('1 a', 'x2 b'), steps('1 a', '2 b'))).toEqual(['2 b | b', 1]);
  });
});

describe('a contrast', () => {
  it('leaves out the element that takes effect last, and cuts long lists in the middle', () => {
    const { prepared, failure } = failing(resends, '3');
    const small = shrink(prepared, failure);
    const world = small && prepareWith(prepared, small.scenario);
    if (small === undefined || world === undefined) throw new Error('it can be shrunk');
    // Without the broadcast it holds, too, but is another run long before.
    expect(elementsOf(small.schedule).map(({ kind }) => kind)).toEqual(['fault', 'operation']);
    const contrast = contrastOf(world, small.schedule, small.violation);
    expect(contrast).toMatchObject({ kind: 'fault', element: expect.stringContaining('links are cut') });
    // The runs differ from the event that triggers the fault. Both have that event, so the list begins after it.
    expect(contrast?.rows[0]?.failing).toMatchObject({ mark: 'fault', event: contrast!.event + 1 });
    expect(contrast?.rows.at(-1)?.failing).toMatchObject({ mark: 'violation' });
    expect(contrast?.rows).toHaveLength(24);
    expect(contrast?.omitted?.count).toBeGreaterThan(0);

    // An event of the timeline is listed, although it is about something else and in the middle.
    const { steps: all } = eventListOf(runOptionsOf(world, small.schedule), small.violation.event, {});
    const timeline = all.filter(({ event }) => event > contrast!.event);
    const { rows } = contrastOf(world, small.schedule, small.violation, timeline)!;
    expect(rows.filter((row) => row.failing !== undefined).length).toBeGreaterThan(24);
  });

  it('is undefined if there is no element to remove', () => {
    const prepared = preparedOf(forgets);
    const violation = { event: 1, atUs: 1 };
    expect(
      contrastOf(prepared, { base: 'defaults', overrides: [], operations: [], faults: [] }, violation),
    ).toBeUndefined();
    expect(contrastOf(prepared, scheduleOfSeed('1'), violation)).toBeUndefined();
  });
});
