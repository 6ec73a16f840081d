import { describe, expect, it } from 'vitest';
import {
  handleKey,
  initialState,
  parseKeys,
  renderScreen,
  type StepperLines,
  type StepState,
} from '../../../../src/cli/stepper.ts';

const walk: StepperLines = {
  events: [1, 1, 2, 4, 7],
  lines: ['c1 boots', 'c1 sends beat to s1', 'c2 boots', 's1 receives beat from c1', 'c1 receives Beat from s1'],
};

/** The state after what was typed, as a terminal would send it. */
function typed(sent: string, from: StepState = initialState, of: StepperLines = walk): StepState {
  return parseKeys(sent).reduce((state, key) => handleKey(state, key, of), from);
}

describe('the stepper', () => {
  it.each([
    ['n', 1],
    [' j', 2],
    ['\r\n', 2],
    ['\u001b[B\u001b[C', 2],
    ['nnnb', 2],
    ['nnk\u001b[A', 0],
    ['nn\u001b[D', 1],
  ])('walks with %j to line %i', (sent, at) => {
    expect(typed(sent).at).toBe(at);
  });

  it('stops at the first and last line, and says so', () => {
    expect(typed('b')).toMatchObject({ at: 0, note: 'first event' });
    expect(typed('nnnnnn')).toMatchObject({ at: 4, note: 'last event' });
    expect(typed('bn')).toMatchObject({ at: 1, note: '' });
  });

  it.each([
    ['g2\r', 2],
    ['g3\r', 3],
    ['g9\u007f1\r', 0],
    ['nng1\r', 0],
    ['g0\r', 0],
  ])('goes with %j to line %i', (sent, at) => {
    expect(typed(sent)).toMatchObject({ at, typing: undefined, note: '' });
  });

  it('stays at its line if there is no such event', () => {
    expect(typed('ng99\r')).toMatchObject({ at: 1, note: 'the last event is 7' });
    expect(typed('ngx\r')).toMatchObject({ at: 1, note: 'type the number of an event' });
    expect(typed('ng5\u001b')).toMatchObject({ at: 1, typing: undefined });
  });

  it('searches forward, ignores case, and wraps around', () => {
    expect(typed('/beat\r').at).toBe(1);
    expect(typed('/beat\r/\r').at).toBe(3);
    expect(typed('/beat\r/\r/\r').at).toBe(4);
    expect(typed('/beat\r/\r/\r/\r')).toMatchObject({ at: 1, note: 'continued from the beginning' });
    expect(typed('n/nothing\r')).toMatchObject({ at: 1, note: '"nothing" not found' });
  });

  it('reads keys as text while the user types a number or a search', () => {
    expect(typed('/qn')).toMatchObject({ typing: { what: 'search', text: 'qn' }, isOver: false });
    expect(typed('/q\u001b[A')).toMatchObject({ typing: { text: 'q' } });
  });

  it('ends at q, and at Ctrl-C even while typing', () => {
    expect(typed('q').isOver).toBe(true);
    expect(typed('\u0003').isOver).toBe(true);
    expect(typed('/abc\u0003').isOver).toBe(true);
  });

  it('lists the keys after an unknown one', () => {
    expect(typed('x').note).toMatch(/next .* quit/);
  });

  it('shows the current line, and as many neighbours as fit', () => {
    expect(renderScreen(initialState, walk, 4)).toEqual([
      '> c1 boots',
      '  c1 sends beat to s1',
      '  c2 boots',
      expect.stringMatching(/^event 1, 1 of 5 · enter n j next/),
    ]);
    expect(renderScreen(typed('nn'), walk, 4).slice(0, 3)).toEqual([
      '  c1 sends beat to s1',
      '> c2 boots',
      '  s1 receives beat from c1',
    ]);
    expect(renderScreen(typed('nnnn'), walk, 4)[2]).toBe('> c1 receives Beat from s1');
    expect(renderScreen(typed('g12'), walk, 4).at(-1)).toBe('event 12');
    expect(renderScreen(typed('/be'), walk, 2)).toEqual(['> c1 boots', '/be']);
  });

  it('works without any events', () => {
    const nothing: StepperLines = { events: [], lines: [] };
    const state = typed('nbg1\r/x\r', initialState, nothing);
    expect(renderScreen(state, nothing, 5)).toEqual(['no events · "x" not found']);
  });

  it('splits input into keys', () => {
    expect(parseKeys('a\u001b[A\u001b\u001b[3~é')).toEqual(['a', '\u001b[A', '\u001b', '\u001b[3~', 'é']);
  });
});
