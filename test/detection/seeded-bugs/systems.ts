/** The shapes of the reference system, and runs of their tests with or without a mistake. */
import { fileURLToPath } from 'node:url';
import { prepareScenario } from '../../../src/api/inputs.ts';
import type { RunResult } from '../../../src/run/index.ts';
import { explainableRun } from '../../../src/search/load/explainable-run.ts';
import { chaosOf, planOf, profileOf, testsMeant } from '../../../src/search/load/generated.ts';

const fileOf = (name: string) => fileURLToPath(new URL(name, import.meta.url));

/** The changes to `chat/tutti.yaml`, as for `--set`. */
const chats = {
  plain: [],
  'virtual-users': ['programs.client.users=40'],
  compacting: ['programs.store.env.COMPACT_EVERY=20'],
  pairs: [
    'programs.store.count=2',
    'programs.store.env={ STORE: store1, STANDBY: store2 }',
    'programs.front.count=2',
    'programs.front.env={ STORE: store1 }',
    'programs.client.env={ FRONTS: front1 front2 }',
    'model.lost={ count: 1, of: [front] }',
  ],
} as const;

/** Forms of the plain chat, to which each script must adapt. */
export const forms = {
  slow: [
    'network.latency={ p50: 1500us, p90: 2800us, p99: 6ms, max: 20ms }',
    'disk.latency={ p50: 600us, p90: 1500us, p99: 8ms, max: 80ms }',
  ],
  throttled: ['programs.client.env.FORM=throttled'],
  'rate-limited': ['programs.front.env.FORM=rate-limited'],
  'slow-login': ['programs.client.env.FORM=slow-login'],
} as const;

export type Form = keyof typeof forms;

/** The systems besides `chat/`: the file, the program that makes the mistake, and the changes, as for `--set`. */
const others = {
  editable: ['editable-chat/tutti.yaml', 'server'],
  page: ['page-chat/tutti.yaml', 'server'],
  cached: ['cached-chat/tutti.yaml', 'server'],
  'reliable-store': ['cached-chat/tutti.yaml', 'server', 'programs.store.reliable=true'],
  'not-persisted': ['cached-chat/tutti.yaml', 'server', 'guarantees.persisted=false', 'guarantees.history=all'],
  queue: ['queue/tutti.yaml', 'worker'],
  'deployed-queue': ['queue/tutti.yaml', 'worker', 'chaos=[deploys]', 'guarantees.delivery=exactly-once'],
  'embedded-queue': ['queue/embedded.yaml', 'worker'],
} as const;

/** The shapes that have the seeded bug of a generator. */
export const shapes = [
  'plain',
  'virtual-users',
  'compacting',
  'pairs',
  'editable',
  'page',
  'cached',
  'embedded-queue',
] as const;

export type Shape = keyof typeof chats | keyof typeof others;

function isOther(shape: Shape | Form): shape is keyof typeof others {
  return shape in others;
}

function prepare(shape: Shape | Form, mistake?: string) {
  if (isOther(shape)) {
    const [file, program, ...changes] = others[shape];
    const planted = mistake === undefined ? [] : [`programs.${program}.env.MISTAKE=${mistake}`];
    return prepareScenario(fileOf(file), { set: [...changes, ...planted] });
  }
  const programs = mistake === undefined ? [] : ['store', 'front', 'client'];
  const set = [...{ ...chats, ...forms }[shape], ...programs.map((name) => `programs.${name}.env.MISTAKE=${mistake}`)];
  return prepareScenario(fileOf('chat/tutti.yaml'), { set });
}

interface RunOptions {
  readonly mistake?: string;
  readonly seed?: number;
  /** False leaves out the crash of all servers that ends the run. */
  readonly hasFinalCrash?: boolean;
}

/** The plan always comes from the correct system. */
export class ReferenceSystem {
  readonly #shape: Shape | Form;
  readonly #correct;
  readonly plan;

  constructor(shape: Shape | Form) {
    this.#shape = shape;
    this.#correct = prepare(shape);
    this.plan = planOf(this.#correct);
  }

  /** These tests in as few runs as the plan allows. */
  groupsOf(tests: readonly string[]): readonly (readonly string[])[] {
    const { groups } = chaosOf(this.#correct).plan(profileOf(this.#correct), tests);
    return groups.filter((group) => group.some((name) => tests.includes(name)));
  }

  /** The tests with this name or prefix, as for `--test`. */
  testsOf(prefix: string): readonly string[] {
    return testsMeant([prefix], this.plan);
  }

  optionsOf(tests: readonly string[], { mistake, seed = 1, hasFinalCrash = true }: RunOptions = {}) {
    const planned = this.plan.caseOf(tests, `${seed}`);
    const given = hasFinalCrash ? planned : { ...planned, finalReads: { crash: false } };
    return { system: prepare(this.#shape, mistake), case: given };
  }

  run(tests: readonly string[], options: RunOptions = {}): RunResult {
    const { system, case: given } = this.optionsOf(tests, options);
    return explainableRun({ system, case: given }).result;
  }
}
