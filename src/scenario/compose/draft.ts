/** The program of one service while its keys are translated, and how a table of rules is applied to keys. */

import { defined } from '../../base/assert.ts';
import { sortedKeys } from '../../values/fields.ts';
import type { Issue } from '../../values/units.ts';
import type { Project, Service } from './project.ts';

/** A real path, as the translation needs to know it. */
export interface Place {
  /** From the folder of the scenario. */
  readonly path: string;
  readonly isInProject: boolean;
  /** Undefined if nothing is there. */
  readonly kind: 'file' | 'folder' | undefined;
}

export interface Context {
  readonly project: Project;
  placeOf(absolutePath: string): Place;
  /** `path` is that of a `Place`. Undefined if it is no readable file. */
  textOf(path: string): string | undefined;
}

/** Keys of a program, as a scenario file has them. */
export type ProgramKeys = Readonly<Record<string, unknown>>;

export interface Draft extends Context {
  readonly name: string;
  readonly service: Service;
  readonly keys: Record<string, unknown>;
  readonly aliases: string[];
  readonly files: Record<string, string>;
  readonly mounts: Record<string, string>;
  readonly volumes: string[];
  readonly shared: Record<string, object>;
  readonly volumesFrom: string[];
  readonly tmpfs: string[];
  readonly readOnly: string[];
  readonly issues: Issue[];
  readonly warnings: string[];
}

/** `My_db` → `my-db`, and `2fa` → `service-2fa`. In faults, `it` is a keyword. */
export function programNameOf(service: string): string {
  const name = service.toLowerCase().replace(/[^a-z0-9-]/g, '-');
  return /^[a-z]/.test(name) && name !== 'it' ? name : `service-${name}`;
}

/** `key` is the whole path of the key in its service, such as `build.ssh`. */
type Rule<Value> = (draft: Draft, value: Value, key: string) => void;

/** Each key of `Section` needs a rule. Other keys may have one, which cannot read their value. */
export type Rules<Section> = { readonly [Key in keyof Section]-?: Rule<NonNullable<Section[Key]>> } & {
  readonly [key: string]: Rule<never>;
};

export const ignore: Rule<unknown> = () => {};

export function ignored(keys: string): Readonly<Record<string, Rule<unknown>>> {
  return Object.fromEntries(keys.split(/\s+/).map((key) => [key, ignore]));
}

export function unsupported(remedy: string): Rule<unknown> {
  return (draft, _, key) => draft.issues.push({ problem: `${key} is not supported`, remedy });
}

export const leaveOut = 'leave the service out: give it `count: 0` under `programs`';

const unknown = unsupported(`remove the key, or ${leaveOut}`);

/** A key without a rule may change behaviour, so it is an error. */
export function applyRules<Section extends object>(
  draft: Draft,
  section: Section,
  rules: Rules<Section>,
  prefix = '',
): void {
  for (const key of sortedKeys(section)) {
    const value: unknown = Reflect.get(section, key);
    if (value === null || key.startsWith('x-')) continue;
    const rule = Object.hasOwn(rules, key) ? defined(rules[key], 'the rule of a key') : unknown;
    rule(draft, value as never, `${prefix}${key}`);
  }
}
