/**
 * Holds the partly built program while a Compose service is translated, and applies a translation rule to each key of
 * the service.
 */

import { defined } from '../../base/assert.ts';
import { sortedKeys } from '../values/fields.ts';
import type { Issue } from '../values/units.ts';
import type { Project, Service } from './project.ts';

/** Information about a path on the host's file system. */
export interface HostPath {
  /** The path relative to the scenario's folder. */
  readonly path: string;
  readonly isInProject: boolean;
  /** Undefined if the path does not exist. */
  readonly kind: 'file' | 'folder' | undefined;
}

export interface ComposeContext {
  readonly project: Project;
  placeOf(absolutePath: string): HostPath;
  /** Reads a file, given relative to the scenario's folder. Returns undefined if the path is not a readable file. */
  textOf(path: string): string | undefined;
}

/** The keys of one program, in the form in which they would appear under `programs:` in a scenario file. */
export type ProgramKeys = Readonly<Record<string, unknown>>;

export interface Draft extends ComposeContext {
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

/**
 * Converts a Compose service name into a valid program name: `My_db` → `my-db`, `2fa` → `service-2fa`. The name `it`
 * also gets the prefix, because it is a keyword in fault targets.
 */
export function programNameOf(service: string): string {
  const name = service.toLowerCase().replace(/[^a-z0-9-]/g, '-');
  return /^[a-z]/.test(name) && name !== 'it' ? name : `service-${name}`;
}

/** Translates one key of a Compose service. `key` is the full path within the service, such as `build.ssh`. */
type Rule<Value> = (draft: Draft, value: Value, key: string) => void;

/**
 * The translation rules, by Compose key. Each key declared in `Section` must have a rule. Undeclared keys may have one
 * too, but such a rule cannot read the key's value.
 */
export type TranslationRules<Section> = { readonly [Key in keyof Section]-?: Rule<NonNullable<Section[Key]>> } & {
  readonly [key: string]: Rule<never>;
};

export const ignore: Rule<unknown> = () => {};

export function ignored(keys: string): Readonly<Record<string, Rule<unknown>>> {
  return Object.fromEntries(keys.split(/\s+/).map((key) => [key, ignore]));
}

export function unsupportedKey(remedy: string): Rule<unknown> {
  return (draft, _, key) => draft.issues.push({ problem: `${key} is not supported`, remedy });
}

export const leaveOut = 'leave the service out: give it `count: 0` under `programs`';

const unknown = unsupportedKey(`remove the key, or ${leaveOut}`);

/**
 * Applies the translation rule of each Compose key. A key without a rule is an error, because ignoring it could change
 * the service's behaviour.
 */
export function applyRules<Section extends object>(
  draft: Draft,
  section: Section,
  rules: TranslationRules<Section>,
  prefix = '',
): void {
  for (const key of sortedKeys(section)) {
    const value: unknown = Reflect.get(section, key);
    if (value === null || key.startsWith('x-')) continue;
    const rule = Object.hasOwn(rules, key) ? defined(rules[key], 'the rule of a key') : unknown;
    rule(draft, value as never, `${prefix}${key}`);
  }
}
