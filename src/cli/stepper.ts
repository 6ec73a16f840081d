/** `replay --step`: a pager for the events of a run. */

/** The events that `--step` shows. */
export interface StepperLines {
  /** The event number of each line, in ascending order. */
  readonly events: readonly number[];
  readonly lines: readonly string[];
}

export interface StepState {
  /** The current line, from 0. */
  readonly at: number;
  /** The input so far: an event number to go to, or a text to search for. */
  readonly typing: { readonly what: 'go' | 'search'; readonly text: string } | undefined;
  /** The last text searched for. */
  readonly searchText: string;
  /** Feedback on the last key. */
  readonly note: string;
  readonly isOver: boolean;
}

export const initialState: StepState = { at: 0, typing: undefined, searchText: '', note: '', isOver: false };

const helpLine = 'enter n j next · b k back · g N go to event · / search, then enter for the next · q quit';

const forwardKeys = new Set(['\r', '\n', ' ', 'n', 'j', '\u001b[B', '\u001b[C']);
const backwardKeys = new Set(['b', 'k', '\u001b[A', '\u001b[D']);
const interruptKey = '\u0003';

/** The next state. `key` is what a terminal sends for it: one character, or an escape sequence. */
export function handleKey(state: StepState, key: string, listing: StepperLines): StepState {
  const withoutNote = { ...state, note: '' };
  if (key === interruptKey) return { ...withoutNote, isOver: true };
  if (state.typing !== undefined) return handleTypedKey(withoutNote, state.typing, key, listing);
  if (key === 'q') return { ...withoutNote, isOver: true };
  if (forwardKeys.has(key)) return moveTo(withoutNote, state.at + 1, listing);
  if (backwardKeys.has(key)) return moveTo(withoutNote, state.at - 1, listing);
  if (key === 'g') return { ...withoutNote, typing: { what: 'go', text: '' } };
  if (key === '/') return { ...withoutNote, typing: { what: 'search', text: '' } };
  return { ...withoutNote, note: helpLine };
}

function moveTo(state: StepState, to: number, { lines }: StepperLines): StepState {
  if (to < 0) return { ...state, note: 'first event' };
  return to < lines.length ? { ...state, at: to } : { ...state, note: 'last event' };
}

function handleTypedKey(
  state: StepState,
  typing: NonNullable<StepState['typing']>,
  key: string,
  listing: StepperLines,
): StepState {
  const { what, text } = typing;
  if (key === '\u001b') return { ...state, typing: undefined };
  if (key === '\u007f' || key === '\b') return { ...state, typing: { what, text: text.slice(0, -1) } };
  if (key === '\r' || key === '\n') {
    const done = { ...state, typing: undefined };
    return what === 'go'
      ? goToEvent(done, text, listing)
      : searchFrom(done, text === '' ? state.searchText : text, listing);
  }
  const isText = key >= ' ' && !key.startsWith('\u001b');
  return isText ? { ...state, typing: { what, text: text + key } } : state;
}

/** Goes to the event, or to the next one that is listed. */
function goToEvent(state: StepState, text: string, { events }: StepperLines): StepState {
  const eventNumber = text.trim().replaceAll(',', '');
  if (!/^\d+$/.test(eventNumber)) return { ...state, note: 'type the number of an event' };
  const at = events.findIndex((event) => event >= Number(eventNumber));
  return at < 0 ? { ...state, note: `the last event is ${events.at(-1)}` } : { ...state, at };
}

/** Goes to the next line with the text, and wraps around at the end. */
function searchFrom(state: StepState, searchText: string, { lines }: StepperLines): StepState {
  const { at } = state;
  const has = (line: string) => line.toLowerCase().includes(searchText.toLowerCase());
  const next = lines.findIndex((line, index) => index > at && has(line));
  const to = next < 0 ? lines.findIndex(has) : next;
  return to < 0
    ? { ...state, searchText, note: `"${searchText}" not found` }
    : { ...state, searchText, at: to, note: next < 0 ? 'continued from the beginning' : '' };
}

/** The current line with its surroundings, and a status line. */
export function renderScreen(state: StepState, { lines, events }: StepperLines, rows: number): readonly string[] {
  const height = Math.max(1, rows - 1);
  const first = Math.max(0, Math.min(state.at - Math.floor(height / 2), lines.length - height));
  const shown = lines
    .slice(first, first + height)
    .map((line, nth) => `${first + nth === state.at ? '>' : ' '} ${line}`);
  const { typing } = state;
  if (typing !== undefined) return [...shown, `${typing.what === 'go' ? 'event ' : '/'}${typing.text}`];
  const position = lines.length === 0 ? 'no events' : `event ${events[state.at]}, ${state.at + 1} of ${lines.length}`;
  return [...shown, `${position} · ${state.note === '' ? helpLine : state.note}`];
}

/** Splits terminal input into keys. */
export function parseKeys(input: string): readonly string[] {
  return input.match(keyPattern) ?? [];
}

/** Built from a string because the linter rejects control characters in patterns. */
const keyPattern = new RegExp(`${String.fromCharCode(27)}(?:\\[[0-9;]*[A-Za-z~])?|[\\s\\S]`, 'gu');

export interface StepTerminal {
  readonly input: {
    setRawMode(on: boolean): unknown;
    resume(): unknown;
    pause(): unknown;
    on(event: 'data', listener: (sent: Buffer) => void): unknown;
    on(event: 'end', listener: () => void): unknown;
    removeAllListeners(event: 'data' | 'end'): unknown;
  };
  readonly output: {
    readonly rows?: number;
    readonly columns?: number;
    write(text: string): unknown;
    on(event: 'resize', listener: () => void): unknown;
    off(event: 'resize', listener: () => void): unknown;
  };
}

/** The terminal of this process: its stdin and stdout. Undefined unless both are interactive. */
export function processStepTerminal(): StepTerminal | undefined {
  const { stdin: input, stdout: output } = process;
  return input.isTTY && output.isTTY ? { input, output } : undefined;
}

/** The alternate screen, without cursor and without wrapped lines. Leaving it shows the earlier output again. */
const enterScreen = '\u001b[?1049h\u001b[?25l\u001b[?7l';
const leaveScreen = '\u001b[?7h\u001b[?25h\u001b[?1049l';

/** Returns when the user quits. Restores the terminal even if the process ends before. */
export async function stepThrough({ input, output }: StepTerminal, listing: StepperLines): Promise<void> {
  let state: StepState = initialState;
  const show = () => output.write(`\u001b[H\u001b[J${renderScreen(state, listing, output.rows ?? 24).join('\r\n')}`);
  const restore = () => {
    input.setRawMode(false);
    output.write(leaveScreen);
  };
  let finish = () => {};
  const finished = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const signals = ['SIGINT', 'SIGTERM'] as const;
  for (const signal of signals) process.on(signal, finish);
  process.on('exit', restore);
  input.setRawMode(true);
  output.write(enterScreen);
  output.on('resize', show);
  try {
    show();
    input.on('end', finish);
    input.on('data', (sent) => {
      for (const key of parseKeys(sent.toString('utf8'))) {
        if (!state.isOver) state = handleKey(state, key, listing);
      }
      if (state.isOver) finish();
      else show();
    });
    input.resume();
    await finished;
  } finally {
    input.removeAllListeners('data');
    input.removeAllListeners('end');
    input.pause();
    output.off('resize', show);
    process.off('exit', restore);
    for (const signal of signals) process.off(signal, finish);
    restore();
  }
}
