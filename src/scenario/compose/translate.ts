/**
 * Translates the services of a compose project into the keys of programs. It runs nothing, and reads files only through
 * its context.
 */

import { errorAt, type ScenarioError } from '../errors.ts';
import { sortedEntries, sortedKeys } from '../values/fields.ts';
import type { Issue } from '../values/units.ts';
import { applyRules, type ComposeContext, type Draft, type ProgramKeys, programNameOf } from './draft.ts';
import type { OriginOf, Part } from './origin.ts';
import { type Project, replicasOf, type Service } from './project.ts';
import { serviceRules } from './service-keys.ts';
import { type ComposeSettings, composeSettingsOf } from './settings.ts';

export interface TranslatedService {
  /** The name of the program that runs this Compose service. */
  readonly name: string;
  readonly service: string;
  /** The compose files that define the service, for use in error messages. */
  readonly file: string;
  readonly definition: Service;
  readonly keys: ProgramKeys;
  settings(): ComposeSettings;
}

export interface Translation {
  readonly projectName: string;
  /** The absolute paths of all compose files that were merged. */
  readonly composeFiles: readonly string[];
  /** The translated services. They may contain secrets, so they are never written to a file. */
  readonly programs: readonly TranslatedService[];
  /** The services that the scenario leaves out. A program that replaces one may still refer to its settings. */
  readonly leftOut: readonly Pick<TranslatedService, 'name' | 'settings'>[];
  /** The paths of the existing secret files and environment files, relative to the scenario's folder. */
  readonly secretFiles: readonly string[];
  /** The content of each entry of `secrets`. */
  secretTexts(): readonly string[];
  readonly warnings: readonly string[];
  readonly errors: readonly ScenarioError[];
}

interface Input extends ComposeContext {
  /** The instance counts that the scenario sets, by program name. They override the replica counts of the services. */
  readonly counts: ReadonlyMap<string, number>;
  /** The absolute paths of the project's environment files. */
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

/**
 * Translates a compose project. `file` is the file name to show in errors and warnings whose exact source file is
 * unknown.
 */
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
      settings: () => composeSettingsOf(draft),
    })),
    leftOut: sortedEntries(whole.services)
      .filter(([name]) => counts.get(programNameOf(name)) === 0)
      .map(([name, service]) => ({
        name: programNameOf(name),
        settings: () => composeSettingsOf(draftOf(name, service, { project, placeOf, textOf })),
      })),
    secretFiles: [...new Set(secretFiles)].sort(),
    secretTexts: () => secretTextsOf(input),
    warnings: [...new Set(warnings)],
    errors: errorsOf(issues, fileOf),
  };
}

function secretTextsOf({ project, placeOf, textOf }: ComposeContext): readonly string[] {
  return sortedEntries(project.secrets).flatMap(([, { file, content, environment }]) => {
    if (environment !== undefined) return project['x-variables']?.[environment] ?? [];
    if (file === undefined) return content ?? [];
    const { path, isInProject } = placeOf(file);
    return (isInProject && textOf(path)) || [];
  });
}

/**
 * If a service uses an image that another service builds, gives it the same `build` section. The container engine's
 * image with that tag may be stale, or come from another checkout.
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
    groups
      .getOrInsertComputed(`${file} ${issue.problem}`, () => ({ file, issue, services: new Set<string>() }))
      .services.add(service);
  }
  return [...groups.values()].map(({ file, issue, services }) => {
    const subject = `${services.size === 1 ? 'service' : 'services'} ${[...services].join(', ')}`;
    return errorAt({ file, line: 0, column: 0 }, `${subject}: ${issue.problem}`, issue.remedy);
  });
}

function draftOf(name: string, service: Service, context: ComposeContext): Draft {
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
    const problem = `this service and the service ${twin} would both get the program name ${programNameOf(service)}`;
    issues.push({ service, content: { problem, remedy: 'rename one of the services' } });
  }
  return { issues, warnings };
}

/**
 * Splits a service into its keys, and into single mounts, configs and secrets, so that an error can name the compose
 * file that each came from.
 */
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
  // Drop dependencies on services that do not run, because a Compose profile or the scenario leaves them out.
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

/** Returns the host aliases that other services give to the service `name` in their `links`. */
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
