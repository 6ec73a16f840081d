/** Translates the services of a compose project into the keys of programs. It runs nothing, and reads files only through its context. */

import { getOrCreate } from '../../base/maps.ts';
import { sortedEntries, sortedKeys } from '../../values/fields.ts';
import type { Issue } from '../../values/units.ts';
import { errorAt, type ScenarioError } from '../errors.ts';
import { applyRules, type Context, type Draft, type ProgramKeys, programNameOf } from './draft.ts';
import type { OriginOf, Part } from './origin.ts';
import { type Project, replicasOf, type Service } from './project.ts';
import { serviceRules } from './service-keys.ts';
import { type Settings, settingsOf } from './settings.ts';

export interface TranslatedService {
  /** The name of its program. */
  readonly name: string;
  readonly service: string;
  /** The compose files that have the service, for messages. */
  readonly file: string;
  readonly definition: Service;
  readonly keys: ProgramKeys;
  settings(): Settings;
}

export interface Translation {
  readonly projectName: string;
  /** All that were merged, as absolute paths. */
  readonly composeFiles: readonly string[];
  /** They may hold secrets, so they are never saved. */
  readonly programs: readonly TranslatedService[];
  /** The secrets and environment files that exist, from the folder of the scenario. */
  readonly secretFiles: readonly string[];
  /** The content of each entry of `secrets`. */
  secretTexts(): readonly string[];
  readonly warnings: readonly string[];
  readonly errors: readonly ScenarioError[];
}

interface Input extends Context {
  /** By program, in place of the replicas of its service. */
  readonly counts: ReadonlyMap<string, number>;
  /** Absolute paths. */
  readonly envFiles: readonly string[];
  readonly composeFiles?: readonly string[];
  readonly unsetVariables: readonly string[];
  readonly originOf?: OriginOf;
}

/** An error or a warning of a service, with the key that causes it. */
interface Remark<Content> {
  readonly service: string;
  readonly part?: Part;
  readonly content: Content;
}

/** `file` stands in the messages that belong to no particular file. */
export function translate(file: string, input: Input): Translation {
  const { project: whole, placeOf, textOf, counts, envFiles, unsetVariables } = input;
  const services = sortedEntries(whole.services)
    .filter(([name, service]) => replicasOf(service) > 0 && counts.get(programNameOf(name)) !== 0)
    .map(([name, service]) => [name, withBuildOfImage(service, whole)] as const);
  // The number of instances decides whether a volume is shared.
  const scaled = services.map(([name, service]) => {
    const replicas = counts.get(programNameOf(name)) ?? replicasOf(service);
    return [name, { ...service, deploy: { ...service.deploy, replicas } }] as const;
  });
  const project = { ...whole, services: Object.fromEntries(scaled) };
  const drafts = services.map(([name, service]) => draftOf(name, service, { project, placeOf, textOf }));
  const fileOf = (service: string, part?: Part) => input.originOf?.(service, part) ?? file;
  const remarks = drafts.map(applyServiceRules);
  const warnings = [
    ...unsetVariables.map((name) => `${file}: the variable ${name} is not set, so Compose leaves it empty`),
    ...networkWarnings(project).map((warning) => `${file}: ${warning}`),
    ...remarks
      .flatMap(({ warnings }) => warnings)
      .map(({ service, part, content }) => `${fileOf(service, part)}: ${content}`),
  ];
  const issues = remarks.flatMap(({ issues }) => issues);
  const secrets = sortedEntries(project.secrets).flatMap(([, { file }]) => file ?? []);
  const secretFiles = [...envFiles, ...secrets].map(placeOf).flatMap(({ kind, path }) => (kind ? path : []));
  return {
    projectName: whole.name ?? 'compose',
    composeFiles: input.composeFiles ?? [],
    programs: drafts.map((draft) => ({
      name: programNameOf(draft.name),
      service: draft.name,
      file: fileOf(draft.name),
      definition: draft.service,
      keys: keysOf(draft),
      settings: () => settingsOf(draft),
    })),
    secretFiles: [...new Set(secretFiles)].sort(),
    secretTexts: () => secretTextsOf(input),
    warnings: [...new Set(warnings)],
    errors: errorsOf(issues, fileOf),
  };
}

function secretTextsOf({ project, placeOf, textOf }: Context): readonly string[] {
  return sortedEntries(project.secrets).flatMap(([, { file, content, environment }]) => {
    if (environment !== undefined) return project['x-variables']?.[environment] ?? [];
    if (file === undefined) return content ?? [];
    const { path, isInProject } = placeOf(file);
    return (isInProject && textOf(path)) || [];
  });
}

/**
 * A service may name the image that another one builds. It gets that build, because the engine's image with this tag
 * may be stale, or come from another checkout.
 */
function withBuildOfImage(service: Service, project: Project): Service {
  if (service.build !== undefined || service.image === undefined) return service;
  const shortened = (tag: string) => tag.replace(/:latest$/, '');
  for (const [name, { build, image = `${project.name}-${name}` }] of sortedEntries(project.services)) {
    const tags = [image, ...(build?.tags ?? [])].map(shortened);
    if (build !== undefined && tags.includes(shortened(service.image))) return { ...service, build };
  }
  return service;
}

/** Services with the same problem in the same file get one error. */
function errorsOf(
  issues: readonly Remark<Issue>[],
  fileOf: (service: string, part?: Part) => string,
): readonly ScenarioError[] {
  const groups = new Map<string, { file: string; issue: Issue; services: Set<string> }>();
  for (const { service, part, content: issue } of issues) {
    const file = fileOf(service, part);
    getOrCreate(groups, `${file} ${issue.problem}`, () => ({ file, issue, services: new Set<string>() })).services.add(
      service,
    );
  }
  return [...groups.values()].map(({ file, issue, services }) => {
    const subject = `${services.size === 1 ? 'service' : 'services'} ${[...services].join(', ')}`;
    return errorAt({ file, line: 0, column: 0 }, `${subject}: ${issue.problem}`, issue.remedy);
  });
}

function draftOf(name: string, service: Service, context: Context): Draft {
  const lists = {
    aliases: [name, ...linksTo(name, context.project)],
    volumes: [],
    volumesFrom: [],
    tmpfs: [],
    readOnly: [],
    issues: [],
    warnings: [],
  };
  return { ...context, ...lists, name, service, keys: {}, files: {}, mounts: {}, shared: {} };
}

function applyServiceRules(draft: Draft): { issues: Remark<Issue>[]; warnings: Remark<string>[] } {
  const { name: service, project } = draft;
  const issues: Remark<Issue>[] = [];
  const warnings: Remark<string>[] = [];
  for (const { section, ...part } of partsOf(draft.service)) {
    applyRules(draft, section, serviceRules);
    issues.push(...draft.issues.splice(0).map((content) => ({ service, part, content })));
    warnings.push(...draft.warnings.splice(0).map((content) => ({ service, part, content })));
  }
  const twin = sortedKeys(project.services ?? {}).find(
    (other) => other < service && programNameOf(other) === programNameOf(service),
  );
  if (twin !== undefined) {
    const problem = `its program would have the same name as that of ${twin}, ${programNameOf(service)}`;
    issues.push({ service, content: { problem, remedy: 'rename one of the services' } });
  }
  return { issues, warnings };
}

/** The pieces of a service that may come from different files. */
function partsOf(service: Service): readonly (Part & { readonly section: Service })[] {
  return sortedKeys(service).flatMap<Part & { section: Service }>((key) => {
    if (key === 'volumes')
      return (service.volumes ?? []).map((mount) => ({ key, entry: mount.target, section: { volumes: [mount] } }));
    if (key === 'configs' || key === 'secrets')
      return (service[key] ?? []).map((use) => ({ key, entry: use.source, section: { [key]: [use] } }));
    return { key, section: { [key]: Reflect.get(service, key) } };
  });
}

const conditions = {
  service_started: 'started',
  service_healthy: 'ready',
  service_completed_successfully: 'completed',
};

function keysOf({ name, service, project, keys, files, mounts, volumes, tmpfs, ...draft }: Draft): ProgramKeys {
  const count = replicasOf(service);
  // A dependency may be left out, by its profile or by the scenario.
  const dependencies = sortedEntries(service.depends_on).filter(([other]) => project.services?.[other] !== undefined);
  const after = Object.fromEntries(
    dependencies.map(([other, { condition }]) => [programNameOf(other), conditions[condition]]),
  );
  const aliases = [...new Set(draft.aliases)].filter((alias) => alias !== programNameOf(name));
  const collections = sortedEntries<object>({
    after,
    aliases,
    files,
    mounts,
    volumes,
    shared: draft.shared,
    'volumes-from': draft.volumesFrom,
    tmpfs,
    'read-only': draft.readOnly,
  });
  return {
    ...keys,
    // Docker's DNS returns the addresses of all replicas.
    ...(count > 1 && { count, balance: 'dns' }),
    ...Object.fromEntries(collections.filter(([, collection]) => sortedKeys(collection).length > 0)),
  };
}

/** The aliases that the `links` of other services give to this one. */
function linksTo(name: string, { services }: Project): readonly string[] {
  const links = sortedEntries(services).flatMap(([, service]) => service.links ?? []);
  return links.filter((link) => link.startsWith(`${name}:`)).map((link) => link.slice(name.length + 1));
}

function networkWarnings({ services }: Project): readonly string[] {
  const names = new Set(sortedEntries(services).flatMap(([, service]) => sortedKeys(service.networks ?? {})));
  if (names.size < 2) return [];
  return [
    `the networks ${[...names].sort().join(', ')} are simulated as one network, so each service reaches all others`,
  ];
}
