/**
 * The plan: all situations that apply to a system, breadth first, in groups that share a run. It depends only on the
 * scenario and the profile.
 */

import { defined } from '../base/assert.ts';
import type { Effect } from '../judge/index.ts';
import type { GeneratedScenario, Generator, NamedScript } from './generator.ts';
import { endOf } from './generator.ts';
import type { TimedFault } from './script.ts';
import type { Situation, SituationKind } from './situations/define.ts';
import { families, profilingKinds } from './situations/index.ts';

/** A situation as reports know it. */
export interface PlanEntry {
  /** Such as `crashes-in-traffic/db2`. */
  readonly name: string;
  /** The name of its kind, which is its row in the table. */
  readonly kind: string;
  /** Its column in the table. Null for a situation of the whole system. */
  readonly program: string | null;
  readonly hasFaults: boolean;
  /** All `users` take part. */
  readonly hasCrowd: boolean;
  /** The number of its group, from 0. */
  readonly group: number;
  /** An estimate, in events. */
  readonly cost: number;
}

/** More situations in a run save little, and cost more runs after a finding. */
const maxGroupSize = 8;

/** A group ends once its situations cost this many restarts of all servers. The boot and the audit cost about four. */
const groupRestarts = 12;

export class Plan {
  /** In the order in which they run. */
  readonly entries: readonly PlanEntry[];
  readonly #generator: Generator;
  readonly #situations: ReadonlyMap<string, Situation>;

  /** `isWanted` chooses among the situations after those of the first run. */
  constructor(generator: Generator, isWanted: (name: string) => boolean = () => true) {
    const first = profilingKinds.flatMap((kind) => generator.situationsOf(kind));
    const others = breadthFirst(generator).filter(({ name }) => isWanted(name));
    const groups = [first, ...groupsOf(others, generator)];
    this.#generator = generator;
    this.#situations = new Map(groups.flat().map((situation) => [situation.name, situation]));
    this.entries = groups.flatMap((situations, group) =>
      situations.map((situation) => {
        const { name, kind, program = null } = situation;
        const script = generator.scriptOf(situation);
        return {
          name,
          kind: kind.name,
          program,
          hasFaults: script.faults.length > 0,
          hasCrowd: kind.hasCrowd === true,
          group,
          cost: generator.costOf(script),
        };
      }),
    );
  }

  /** The names of the situations in each group. */
  get groups(): readonly (readonly string[])[] {
    const count = (this.entries.at(-1)?.group ?? 0) + 1;
    return Array.from({ length: count }, (_, index) =>
      this.entries.filter(({ group }) => group === index).map(({ name }) => name),
    );
  }

  /** The scenario in which these situations run, in this order. */
  scenarioOf(names: readonly string[]): GeneratedScenario {
    const situations = names.map((name) => this.#situation(name));
    const scripts = situations.map((situation, index) =>
      index === 0 ? this.#generator.firstScriptOf(situation) : this.#generator.scriptOf(situation),
    );
    const kinds = situations.map(({ kind }) => kind);
    return this.#generator.scenarioOf(scripts, kinds);
  }

  /** Each fault of the situation must strike, and traffic must meet it. */
  effectOf(name: string): Effect {
    const { faults, specialMessages } = this.#generator.scriptOf(this.#situation(name));
    const signs = faults.map(evidenceOf);
    const struck = signs.map(([fault]) => fault);
    const met = new Set(signs.flatMap(([, sign]) => sign ?? []));
    return { faults: [...struck, ...met], specialMessages };
  }

  #situation(name: string): Situation {
    return defined(this.#situations.get(name), 'the situation of a name');
  }
}

/** Whether a name from the user means this situation: its whole name, or the parts up to a slash. */
export function isMeant(name: string, given: string): boolean {
  return name === given || name.startsWith(`${given}/`);
}

/** The kinds in the order of the table. */
export const kindNames: readonly string[] = families.flat().map(({ name }) => name);

/** By fault, the count that shows that traffic has met it. Other faults hit a process itself. */
const signsOfTraffic: Readonly<Record<string, string>> = {
  partition: 'cut',
  clog: 'held',
  'slow-handler': 'held-message',
  'disk-full': 'refused-write',
};

const timingKeys = ['at', 'after', 'nth', 'from', 'until'];

function evidenceOf(fault: TimedFault): readonly [struck: string, met: string | undefined] {
  if ('file-system' in fault) return ['posix-power-loss', undefined];
  if ('disk-fail' in fault) return ['disk-fail', `failed-${fault.operation}`];
  const verb = defined(
    Object.keys(fault).find((key) => !timingKeys.includes(key)),
    'the verb of a fault',
  );
  return [verb, signsOfTraffic[verb]];
}

/** Takes one situation from each family in turn. Further copies follow all first ones, and extremes come last. */
function breadthFirst(generator: Generator): readonly Situation[] {
  const tierOf = ({ kind, isRepeat }: Situation) => (kind.isExtreme ? 2 : Number(isRepeat));
  const isLater = (kind: SituationKind) => !profilingKinds.includes(kind);
  const byFamily = families.map((kinds) => kinds.filter(isLater).flatMap((kind) => generator.situationsOf(kind)));
  return [0, 1, 2].flatMap((tier) =>
    interleave(byFamily.map((situations) => situations.filter((situation) => tierOf(situation) === tier))),
  );
}

function interleave<Item>(lists: readonly (readonly Item[])[]): readonly Item[] {
  const placed = lists.flatMap((list) => list.map((item, place) => ({ item, place })));
  return placed.sort((one, other) => one.place - other.place).map(({ item }) => item);
}

function groupsOf(situations: readonly Situation[], generator: Generator): readonly (readonly Situation[])[] {
  const { limits, system } = generator;
  const maxCost = Math.min(groupRestarts * system.profile.events.restart, limits.events);
  const sum = (scripts: readonly NamedScript[], of: (script: NamedScript) => number) =>
    scripts.reduce((total, script) => total + of(script), 0);
  const fits = (group: readonly Situation[], next: Situation) => {
    const scripts = [...group, next].map((situation) => generator.scriptOf(situation));
    const kinds = [...group, next].map(({ kind }) => kind);
    return (
      group.length < maxGroupSize &&
      kinds.every(({ rooms }) => rooms === undefined) &&
      kinds.every(({ hasCrowd }) => hasCrowd === next.kind.hasCrowd) &&
      kinds.filter(({ endsRun }) => endsRun).length <= 1 &&
      sum(scripts.slice(0, -1), (script) => generator.costOf(script)) < maxCost &&
      sum(scripts, (script) => generator.costOf(script)) <= limits.events &&
      sum(scripts, endOf) <= limits.virtualUs
    );
  };
  const groups: Situation[][] = [];
  for (const situation of situations) {
    // An earlier group that has room takes it, unless it would overtake a whole group.
    const open = groups.slice(-2).find((group) => fits(group, situation));
    if (open === undefined) groups.push([situation]);
    else open.push(situation);
  }
  // An earlier fault would excuse the exit of a program, so situations without faults come first.
  const placeOf = (situation: Situation) =>
    situation.kind.endsRun ? 2 : Number(generator.scriptOf(situation).faults.length > 0);
  return groups.map((group) => group.toSorted((one, other) => placeOf(one) - placeOf(other)));
}
