/**
 * Says which keys of a scenario belong to the system, and hashes each part of a scenario. A failure file records these
 * hashes in place of the values, so that a replay can name what was edited.
 */
import { lazySecrets, masked } from '../../base/secrets.ts';
import { type Case, caseOf, isKeyOfRooms } from '../../scenario/index.ts';
import { credentialsOf, type EnvReader, variableOf } from './credentials.ts';
import { fingerprintOf } from './fingerprint.ts';
import type { PreparedScenario } from './prepare.ts';

export const systemSections: readonly string[] = [
  'programs',
  'compose',
  'protocol',
  'upgrade',
  'mutant',
  'settings',
  'topology',
];

/** `network.loss` for `network.loss=5%`. */
export function keyOfSetting(setting: string): string {
  return setting.split('=', 1).join();
}

/** The values of `--set`, with their secrets masked. Each output takes them from here. */
export function maskedSettingsOf({ sets, code: { findCredentials } }: PreparedScenario): readonly string[] {
  const secrets = findCredentials && lazySecrets(() => findCredentials([]));
  return sets.map((setting) => {
    const [name, value] = variableOf(setting);
    return `${keyOfSetting(setting)}=${masked(secrets, `${name}=${value}`).slice(name.length + 1)}`;
  });
}

/** Whether two masked values of `--set` may be the same. Another machine may have masked other parts. */
export function isSameSetting(one: string, other: string): boolean {
  const fits = (unit: string, index: number) => unit === other[index] || unit === '*' || other[index] === '*';
  return one.length === other.length && one.split('').every(fits);
}

/** Takes a key such as `programs.db.env`, or a value of `--set`. */
export function isOfSystem(key: string): boolean {
  return systemSections.includes(sectionOf(key));
}

/** `topology.rooms` and `topology.members` belong to the case, so each is a section of its own. */
function sectionOf(key: string): string {
  const [first = '', second = ''] = keyOfSetting(key).split('.');
  return first === 'topology' && isKeyOfRooms(second) ? `${first}.${second}` : first;
}

/**
 * Hashes by key: `programs.db`, `settings.window`, `topology.tiers.relay`, `network`. A section of the case has no hash
 * if `--set` has changed it, because a replay runs without that option, and would take the difference for an edit.
 */
export function partHashesOf(prepared: PreparedScenario, readEnv?: EnvReader): Record<string, string> {
  const { scenario, mutant, code, codeParts, services, folder, sets } = prepared;
  const { seed, pins, topology, settings, tests, lastMessageNumber, ...stated } = caseOf(scenario);
  const ofCase = { ...stated, workload: hashedPartOf(stated.workload), operations: scenario.operations };
  // A hash of a password would let anyone test guesses.
  const secrets = lazySecrets(() =>
    folder === undefined ? [] : credentialsOf({ scenario, services }, folder, [], readEnv),
  );
  const sizes = sizeEntriesOf({ topology: { ...scenario.statedTopology, ...topology }, settings: scenario.settings });
  const isSet = (key: string) => !isOfSystem(key) && sets.map(sectionOf).includes(keyAsWritten(key));
  const parts = [
    ...codeParts.map(([key, value]) => [key, masked(secrets, value)] as const),
    ['mutant', mutant] as const,
    ['upgrade', code.nextVersion?.name] as const,
    ...[...sizes, ...Object.entries(ofCase)].filter(([key]) => !isSet(key)),
  ];
  const present = parts.filter(([, value]) => value !== undefined);
  return Object.fromEntries(present.map(([key, value]) => [keyAsWritten(key), hashOfPart(value)]));
}

/** Stored files have hashes of workloads without `from` and `rooms`, so the defaults of these keys must count as no edit. */
function hashedPartOf({ fromUs, rooms, ...others }: Case['workload']): Partial<Case['workload']> {
  return { ...others, ...(fromUs > 0 && { fromUs }), ...(rooms !== 'first' && { rooms }) };
}

/** The values of `topology` and `settings`, by the keys that a case replaces one by one. */
export function sizeEntriesOf({
  topology,
  settings,
}: Pick<Case, 'topology' | 'settings'>): (readonly [string, unknown])[] {
  const { tiers = {}, ...sizes } = topology;
  const sections = { topology: sizes, 'topology.tiers': tiers, settings };
  return Object.entries(sections).flatMap(([section, values]) =>
    Object.entries(values).map(([key, value]) => [`${section}.${key}`, value] as const),
  );
}

/** `start-date` for `startDateUs`. */
function keyAsWritten(key: string): string {
  return key.includes('.') ? key : key.replace(/Us$/, '').replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** The order of keys makes no difference. */
export function hashOfPart(value: unknown): string {
  const sorted = (_key: string, inner: unknown) => {
    if (typeof inner !== 'object' || inner === null || Array.isArray(inner)) return inner;
    const entries = inner instanceof Map ? [...inner] : Object.entries(inner);
    return Object.fromEntries(entries.sort(([one], [other]) => (one < other ? -1 : 1)));
  };
  return fingerprintOf([['', JSON.stringify(value, sorted)]]).slice(0, 8);
}
