/** The `faults:` section of a scenario. Each verb (`crash`, `partition`, …) has one schema in the tables below. */
import { NEVER, z } from 'zod';
import { atLeastSchema } from './expect.ts';
import {
  addIssue,
  count,
  flag,
  keyword,
  mapping,
  oneOf,
  quantity,
  quantityRange,
  type VerbSchemas,
  verbSchema,
} from './fields.ts';
import { cutSchema, eventSchema, targetSchema } from './targets.ts';
import type { AtLeast, EventPattern, FaultAction, FaultRule, Range, RotExemption, Timing } from './types.ts';
import { duration, formatDuration, fraction, maxDriftPpm } from './units.ts';
import { quoteValue } from './wording.ts';

/** Keys of every fault: when and how often it happens. */
const timingFields = {
  at: quantity(duration).optional().describe('Once, at this virtual time.'),
  every: quantityRange(duration)
    .refine((gap) => gap.min > 0, 'expected a gap of at least 1us')
    .optional()
    .describe('Repeatedly: the time between one fault and the next, such as 400ms..900ms.'),
  from: quantity(duration).optional().describe('With every or after: not before this time. Default: 0s.'),
  until: quantity(duration).optional().describe('With every: not after this time. Default: the end of the chaos.'),
  between: z
    .tuple([eventSchema, eventSchema], {
      error: ({ input }) =>
        `expected a list of two events, found ${Array.isArray(input) ? `one of ${input.length}` : quoteValue(input)}`,
    })
    .optional()
    .describe('With every: only after the first event, until the second.'),
  after: eventSchema.optional().describe('After an event of the run: a report, a packet or a sync.'),
  nth: count(1, 1_000_000).optional().describe('With after: which of these events. Default: the first.'),
  times: count(1, 1_000_000).optional().describe('With after: after how many of these events. Default: 1.'),
  wait: quantityRange(duration).optional().describe('With after: the delay. Default: none.'),
  'at-least': atLeastSchema
    .optional()
    .describe('Minimum number of these faults in a run; below it the run is vacuous. Default: 1.'),
};

export interface TimingInput {
  readonly at?: number | undefined;
  readonly every?: Range | undefined;
  readonly from?: number | undefined;
  readonly until?: number | undefined;
  readonly between?: readonly [EventPattern, EventPattern] | undefined;
  readonly after?: EventPattern | undefined;
  readonly nth?: number | undefined;
  readonly times?: number | undefined;
  readonly wait?: Range | undefined;
  readonly 'at-least'?: AtLeast | undefined;
}

/** How long a fault lasts. */
function durationField(defaultText: string, description: string) {
  return quantityRange(duration).prefault(defaultText).describe(description);
}

const never = keyword(['never']);

/** How long a fault lasts, or `never`: then it does not end. */
function durationOrNeverField(defaultText: string, description: string) {
  const finite = quantityRange(duration);
  return oneOf<Range | 'never'>([finite, never], (value) => (value === 'never' ? never : finite))
    .prefault(defaultText)
    .describe(`${description} never: it stays down, also after the chaos.`);
}

function durationOf(input: Range | 'never'): { readonly durationUs: Range; readonly isPermanent?: true } {
  return input === 'never' ? { durationUs: { min: 0, max: 0 }, isPermanent: true } : { durationUs: input };
}

/** Time per handler or packet. */
function costField(defaultText: string, description: string) {
  return quantityRange(duration)
    .refine(({ min }) => min > 0, 'expected at least 1us')
    .prefault(defaultText)
    .describe(description);
}

/** Shorter outages would end before any process notices them. */
const minLinkStateUs = 1_000;

/** The duration of a link fault. */
function linkDurationField(defaultText: string, description: string) {
  return quantityRange(duration)
    .refine(
      ({ min }) => min >= minLinkStateUs,
      `expected at least ${formatDuration(minLinkStateUs)}, the shortest time that a link keeps its state`,
    )
    .prefault(defaultText)
    .describe(description);
}

function commonFields(input: TimingInput, context: z.RefinementCtx<unknown>) {
  return { timing: timingOf(input, context), atLeast: input['at-least'] };
}

/** Keys that are allowed with `at`, `every` and `after`. */
const allowedWith = {
  at: [],
  every: ['from', 'until', 'between'],
  after: ['from', 'nth', 'times', 'wait'],
} as const;

const remedies = {
  at: 'at means once, every repeatedly, after means after an event',
  every: 'every goes with from, until and between',
  after: 'after goes with from, nth, times and wait',
};

function timingOf(input: TimingInput, context: z.RefinementCtx<unknown>): Timing {
  const kind = (['at', 'every', 'after'] as const).find((key) => input[key] !== undefined);
  if (kind === undefined) {
    const remedy =
      'write at: 1s (once), every: 400ms..900ms (repeatedly) or after: { observed: becameLeader } (after an event)';
    addIssue(context, { problem: 'this fault does not say when it happens', remedy });
    return NEVER;
  }
  const allowed: readonly string[] = [kind, ...allowedWith[kind]];
  for (const key of new Set(['every', 'after', ...allowedWith.every, ...allowedWith.after] as const)) {
    if (input[key] === undefined || allowed.includes(key)) continue;
    addIssue(context, { problem: `"${key}" beside "${kind}"`, remedy: remedies[kind] }, [key], true);
  }
  if (input.at !== undefined) {
    checkCount(input, 1, 'a fault with at: happens once', context);
    return { kind: 'at', atUs: input.at };
  }
  if (input.after !== undefined) {
    const { nth = 1, times = 1, wait = { min: 0, max: 0 } } = input;
    checkCount(input, times, `this fault happens at most ${times} times`, context);
    return { kind: 'after', event: input.after, nth, times, delayUs: wait, ...(input.from && { fromUs: input.from }) };
  }
  const fromUs = input.from ?? 0;
  if (input.until !== undefined && input.until <= fromUs) {
    addIssue(context, { problem: '"until" is not later than "from"' }, ['until']);
  }
  return { kind: 'every', everyUs: input.every as Range, fromUs, untilUs: input.until, between: input.between };
}

function checkCount(
  { 'at-least': atLeast }: TimingInput,
  max: number,
  why: string,
  context: z.RefinementCtx<unknown>,
): void {
  if (atLeast === undefined || atLeast.count <= max) return;
  addIssue(context, { problem: `${why}, not ${atLeast.count} times` }, ['at-least']);
}

/** The fields of a fault with this verb. */
type FieldsOf<Verb, Action = FaultAction> = Action extends { readonly verb: infer Known }
  ? Verb extends Known
    ? Omit<Action, 'verb'>
    : never
  : never;

/** Defines a verb. `own` is the schema of its value, `shape` has the other keys, and `read` builds the fault. */
function fault<const Verb extends FaultAction['verb'], Own extends z.ZodType, Shape extends z.core.$ZodShape>(
  verb: Verb,
  own: Own,
  shape: Shape,
  read: (own: z.output<Own>, input: z.output<z.ZodObject<Shape>>) => FieldsOf<Verb>,
): readonly [Verb, z.ZodType<FaultRule>] {
  const schema = mapping({ ...timingFields, [verb]: own, ...shape }).transform((input, context) => {
    const values = input as Readonly<Record<Verb, z.output<Own>>> & z.output<z.ZodObject<Shape>>;
    return { ...commonFields(input as TimingInput, context), verb, ...read(values[verb], values) } as FaultRule;
  });
  return [verb, schema];
}

const nodeFaults: VerbSchemas<FaultRule> = new Map([
  fault(
    'crash',
    targetSchema.describe('The process ends. Everything it wrote is kept.'),
    { restart: durationOrNeverField('50ms..500ms', 'Time until a new process boots.') },
    (target, input) => ({ target, ...durationOf(input.restart) }),
  ),
  fault(
    'power-loss',
    targetSchema.describe('The node loses power, and any part of the data that was not synced.'),
    { restart: durationOrNeverField('50ms..500ms', 'Time until power returns.') },
    (target, input) => ({ target, ...durationOf(input.restart) }),
  ),
  fault(
    'pause',
    targetSchema.describe('The process freezes: packets queue, timers fire late.'),
    { for: durationField('100ms..1s', 'Time until it continues.') },
    (target, input) => ({ target, durationUs: input.for }),
  ),
  fault(
    'slow',
    targetSchema.describe('Each handler takes time. Packets queue meanwhile.'),
    {
      cost: costField('1ms..5ms', 'Time per handler.'),
      for: durationField('200ms..2s', 'Time until normal speed.'),
    },
    (target, input) => ({ target, costUs: input.cost, durationUs: input.for }),
  ),
  fault('wipe', targetSchema.describe('The node and its disk are permanently lost.'), {}, (target) => ({
    target,
    durationUs: { min: 0, max: 0 },
  })),
]);

const programFaults: VerbSchemas<FaultRule> = new Map([
  fault(
    'signal',
    targetSchema.describe('The program gets a signal.'),
    {
      name: keyword(['SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGHUP', 'SIGUSR1', 'SIGUSR2'])
        .prefault('SIGTERM')
        .describe('The signal. For SIGKILL use crash, for SIGSTOP use pause.'),
      restart: durationField('50ms..500ms', 'If the signal ends the process: time until a new one starts.'),
    },
    (target, input) => ({ target, name: input.name, durationUs: input.restart }),
  ),
  fault(
    'deploy',
    targetSchema.describe('A rolling deploy: each copy gets SIGTERM and restarts. The next follows once it listens.'),
    {
      grace: durationField('10s', 'Time from SIGTERM to SIGKILL.'),
      restart: durationField('50ms..500ms', 'Time from the end of a process to the start of the new one.'),
    },
    (target, input) => ({ target, graceUs: input.grace, durationUs: input.restart }),
  ),
]);

const clientFaults: VerbSchemas<FaultRule> = new Map([
  fault(
    'disconnect',
    targetSchema.describe('The clients disconnect.'),
    {
      for: durationField('100ms..1s', 'Time until they connect again.'),
      silent: flag()
        .optional()
        .describe('For programs: packets vanish and no connection is reset, as on a phone without signal.'),
    },
    (target, input) => ({ target, durationUs: input.for, ...(input.silent && { isSilent: true }) }),
  ),
  fault(
    'storm',
    targetSchema.describe('The clients lose their connections at the same moment.'),
    {
      fraction: quantity(fraction).prefault('100%').describe('Probability for each client.'),
      for: durationField('100ms..1s', 'Time until the first client connects again.'),
      jitter: quantityRange(duration).prefault('0ms..50ms').describe('Additional delay of each client.'),
    },
    (target, input) => ({ target, fractionPpm: input.fraction, jitterUs: input.jitter, durationUs: input.for }),
  ),
  fault(
    'burst',
    targetSchema.describe('The clients send many short messages. With after, this aims them at a moment of the run.'),
    {
      messages: count(1, 10_000).prefault(10).describe('Number of messages of each client.'),
      for: durationField('0s', 'Time over which the messages are spread evenly.'),
    },
    (target, input) => ({ target, messages: input.messages, durationUs: input.for }),
  ),
  fault(
    'stop-reading',
    targetSchema.describe('The clients receive no packets. Their timers and users continue.'),
    { for: durationField('300ms..2s', 'Time until they receive all queued packets at once.') },
    (target, input) => ({ target, durationUs: input.for }),
  ),
  fault(
    'slow-reader',
    targetSchema.describe('The clients take time for each packet.'),
    {
      cost: costField('5ms..50ms', 'Time per packet.'),
      for: durationField('500ms..3s', 'Time until normal speed.'),
    },
    (target, input) => ({ target, costUs: input.cost, durationUs: input.for }),
  ),
]);

const noDuration = { min: 0, max: 0 };

const clockFaults: VerbSchemas<FaultRule> = new Map([
  fault(
    'clock-step',
    targetSchema.describe('The wall clock jumps. The monotonic clock does not.'),
    {
      by: quantityRange(duration).prefault('1s..1m').describe('Size of the jump.'),
      direction: keyword(['forward', 'back', 'either']).prefault('either').describe('Direction.'),
    },
    (target, input) => ({ target, byUs: input.by, direction: input.direction, durationUs: noDuration }),
  ),
  fault(
    'clock-freeze',
    targetSchema.describe('A clock stops.'),
    {
      clock: keyword(['wall', 'monotonic'])
        .prefault('wall')
        .describe('Which clock. While the monotonic clock is stopped, no timer fires.'),
      for: durationField('200ms..2s', 'Time until it continues from where it stopped.'),
    },
    (target, input) => ({ target, clock: input.clock, durationUs: input.for }),
  ),
  fault(
    'clock-rate',
    targetSchema.describe('Both clocks run fast or slow, and timers with them.'),
    {
      by: quantityRange(fraction)
        .refine(({ max }) => max <= maxDriftPpm, 'a clock runs fast or slow by at most 40%')
        .prefault('1%..10%')
        .describe('Change of the rate, in addition to its drift. At most 40%.'),
      direction: keyword(['fast', 'slow', 'either']).prefault('either').describe('Direction.'),
      for: durationField('500ms..3s', 'Time until the normal rate.'),
    },
    (target, input) => ({ target, byPpm: input.by, direction: input.direction, durationUs: input.for }),
  ),
]);

const linkFaults: VerbSchemas<FaultRule> = new Map([
  fault(
    'partition',
    cutSchema,
    { for: linkDurationField('200ms..2s', 'Time until the partition heals.') },
    (cut, input) => ({ cut, durationUs: input.for }),
  ),
  fault(
    'clog',
    cutSchema,
    { for: linkDurationField('200ms..2s', 'Time until all held packets are released at once.') },
    (cut, input) => ({ cut, durationUs: input.for }),
  ),
  fault(
    'hold',
    cutSchema,
    {
      'release-on': eventSchema.describe('The event that releases the held packets.'),
      for: linkDurationField('1s..2s', 'Longest time to wait for the event.'),
    },
    (cut, input) => ({ cut, releaseOn: input['release-on'], durationUs: input.for }),
  ),
  fault(
    'flap',
    cutSchema,
    {
      down: linkDurationField('20ms..100ms', 'Duration of each cut.'),
      up: linkDurationField('20ms..100ms', 'Time between two cuts.'),
      for: linkDurationField('500ms..2s', 'Time until the last cut ends.'),
    },
    (cut, input) => ({ cut, downUs: input.down, upUs: input.up, durationUs: input.for }),
  ),
  fault(
    'grey',
    targetSchema.describe('All links of these nodes are slow and lossy.'),
    {
      loss: quantity(fraction).prefault('20%').describe('Additional fraction of packets lost.'),
      delay: quantityRange(duration).prefault('10ms..100ms').describe('Additional latency of each packet.'),
      for: durationField('500ms..2s', 'Time until the links are normal.'),
    },
    (target, input) => ({ target, lossPpm: input.loss, delayUs: input.delay, durationUs: input.for }),
  ),
  fault(
    'swizzle',
    targetSchema.describe(
      'Each of these nodes is clogged with probability 1/2, one after another, and released in another order.',
    ),
    { for: linkDurationField('500ms..2s', 'Time until the last node is released.') },
    (target, input) => ({ target, durationUs: input.for }),
  ),
  fault(
    'half-open',
    targetSchema.describe('The links of these clients fail in one random direction.'),
    { for: linkDurationField('200ms..2s', 'Time until both directions work.') },
    (target, input) => ({ target, durationUs: input.for }),
  ),
]);

const diskFaults: VerbSchemas<FaultRule> = new Map([
  fault(
    'disk-stall',
    targetSchema.describe('The disks complete no operation.'),
    { for: durationField('100ms..1s', 'Time until they continue.') },
    (target, input) => ({ target, durationUs: input.for }),
  ),
  fault(
    'disk-full',
    targetSchema.describe('The disks are full: no file grows, none is created.'),
    { for: durationField('100ms..1s', 'Time until there is space again.') },
    (target, input) => ({ target, durationUs: input.for }),
  ),
  fault(
    'rot',
    targetSchema.describe('Bits flip in one byte of one stored file.'),
    {
      exempt: keyword<RotExemption>(['budget', 'last-batch', 'nothing'])
        .prefault('budget')
        .describe('Data that does not rot: what the fault budget protects, the last synced batch, or nothing.'),
    },
    (target, input) => ({ target, exempt: input.exempt, durationUs: { min: 0, max: 0 } }),
  ),
  fault(
    'roll-back',
    targetSchema.describe('The node loses power, and one file returns to an earlier state.'),
    {
      age: quantityRange(duration).prefault('100ms..1s').describe('Age of that state.'),
      restart: durationField('50ms..500ms', 'Time until power returns.'),
    },
    (target, input) => ({ target, ageUs: input.age, durationUs: input.restart }),
  ),
]);

/** One entry of `faults:`. */
export const faultSchema = verbSchema(
  'a fault',
  new Map([...nodeFaults, ...programFaults, ...clientFaults, ...clockFaults, ...linkFaults, ...diskFaults]),
);
