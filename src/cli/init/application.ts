/**
 * Chooses the service that users talk to, and the services that it needs. A needless service only costs time, while a
 * missing one breaks the system. So a service stays in case of doubt.
 */
import { isDeepStrictEqual } from 'node:util';
import { servers } from './clients.ts';
import { httpPortOf, isTlsPort } from './ports.ts';
import {
  type ComposeService,
  hasToolImage,
  haveOneMaker,
  isForeignUi,
  needsEngine,
  shareVolume,
  storePorts,
  usedBy,
  usualHttpPorts,
} from './services.ts';

type Services = readonly ComposeService[];

const applicationName = /(^|-)(app|api|web|server|backend|chat)\d*$/;

/** The best one first. More than one means doubt. Empty only if there are no services. */
export function candidatesOf(all: Services): Services {
  const known = Object.keys(servers).flatMap((key) => membersOf(key, all).slice(0, 1));
  const possible = all.filter((service) => mayBeApplication(service, all));
  if (possible.length === 0 && known.length > 0) return serversAndSuspects(known, all);
  const ranked = (possible.length > 0 ? possible : all)
    .map((service) => ({ service, score: scoreOf(service, all) }))
    .sort((one, other) => other.score - one.score);
  const close = ranked.filter(({ score }) => score > (ranked[0]?.score ?? 0) - 2).map(({ service }) => service);
  // Beside a published server, a foreign image may be an application or an admin UI.
  const mayBeTool = known.length === 1 && close.every(({ definition }) => !definition.build && !definition.volumes);
  return mayBeTool || close.some(isForeignUi)
    ? [...close, ...known.filter(({ published }) => published.length > 0)]
    : close;
}

/** Names mislead, so each other service that users could reach leaves a doubt, unless its image is that of a tool. */
function serversAndSuspects(known: Services, all: Services): Services {
  const isBuilt = ({ definition }: ComposeService) => definition.build !== undefined;
  const isOpen = ({ published }: ComposeService) => published.some((port) => !storePorts.includes(port));
  const suspects = all.filter((each) => !each.server && (isOpen(each) || (each.role === 'tool' && isBuilt(each))));
  const likely = suspects.filter((service) => isBuilt(service) || applicationName.test(service.name));
  return [...likely, ...known, ...suspects.filter((service) => !likely.includes(service) && !hasToolImage(service))];
}

function mayBeApplication(service: ComposeService, all: Services): boolean {
  const { role, definition, published } = service;
  if (role === 'store' || role === 'job' || role === 'proxy' || isTemplate(service, all)) return false;
  if (definition.build !== undefined) return role !== 'tool' || published.length > 0;
  const stores = all.filter((other) => other.role === 'store');
  // A broker may also call the application, for example to check a login.
  const servesStore = neededBy(stores, all).includes(service) && usedBy(service, stores).length === 0;
  return role !== 'tool' && !servesStore && !usesOnlyTools(service, all);
}

/** As a dashboard does, which shows the data of the monitoring. */
function usesOnlyTools(service: ComposeService, all: Services): boolean {
  return service.uses.length > 0 && usedBy(service, all).every(({ role }) => role === 'tool');
}

/** The services of one known server. The primary is first: a replica uses it. */
export function membersOf(server: string, all: Services): Services {
  const members = all.filter((service) => service.server === server);
  const isReplica = (service: ComposeService) => Number(usedBy(service, members).length > 0);
  return members.toSorted((one, other) => isReplica(one) - isReplica(other));
}

function scoreOf(service: ComposeService, all: Services): number {
  const { name, role, definition, published, origin } = service;
  const port = httpPortOf(service);
  const isStore = (other: ComposeService) => other.role === 'store';
  const used = usedBy(service, all);
  const users = all.filter(({ uses }) => uses.includes(name));
  const isHelper = users.some(
    (user) =>
      user.role === 'backend' &&
      !haveOneMaker(user, service) &&
      !used.includes(user) &&
      usedBy(user, all).some(isStore) &&
      isReachable(user, all),
  );
  const evidence: readonly (readonly [weight: number, holds: boolean])[] = [
    [2, used.some(isStore)],
    [2, neededBy([service], all).some(isStore)],
    [1, used.filter(isStore).length > 2],
    [2, definition.build !== undefined],
    [2, port !== undefined],
    [2, published.length > 0 || users.some((user) => ['proxy', 'frontend'].includes(user.role))],
    [1, port !== undefined && usualHttpPorts.includes(port)],
    [1, definition.healthcheck?.test !== undefined],
    [2, applicationName.test(name)],
    // Workers and jobs run in the image of the application.
    [1, all.some((other) => other !== service && other.origin === origin)],
    [-3, isHelper],
    [-4, role === 'frontend'],
    [-8, role !== 'backend' && role !== 'frontend'],
  ];
  return evidence.reduce((sum, [weight, holds]) => (holds ? sum + weight : sum), 0);
}

/** From outside, directly or through a proxy. */
export function isReachable({ name, published }: ComposeService, all: Services): boolean {
  return published.length > 0 || all.some(({ role, uses }) => role === 'proxy' && uses.includes(name));
}

/** These services, and all that they use, directly or through others. */
function neededBy(start: Services, all: Services): Services {
  const needed = new Set(start);
  for (const service of needed) for (const other of usedBy(service, all)) needed.add(other);
  return [...needed];
}

/** A service that only holds the YAML anchor for others, which add their commands. */
function isTemplate({ definition }: ComposeService, all: Services): boolean {
  if (definition.command || definition.entrypoint || definition.ports || definition.depends_on) return false;
  const isPartOf = (part: object, whole: object = {}) =>
    Object.entries(part).every(([key, value]) => value === null || isDeepStrictEqual(value, Reflect.get(whole, key)));
  const { environment = {}, ...keys } = definition;
  const heirs = all.filter(
    ({ definition: other }) => other.command && isPartOf(keys, other) && isPartOf(environment, other.environment),
  );
  return heirs.length > 1;
}

/**
 * The proxy through which the client reaches the application. A proxy with TLS needs a certificate and a domain, and
 * redirects plain HTTP. So the client bypasses it, unless the application has no HTTP port.
 */
export function proxyOf(application: ComposeService, all: Services): ComposeService | undefined {
  const hasPort = httpPortOf(application) !== undefined;
  return all.find(
    (service) =>
      service.role === 'proxy' &&
      service !== application &&
      service.uses.includes(application.name) &&
      !(hasPort && (service.published.some(isTlsPort) || httpPortOf(service) === undefined)),
  );
}

export interface Omission {
  readonly service: ComposeService;
  /** Follows its name in a sentence. */
  readonly reason: string;
}

/** The services that `targets` can do without. */
export function omissionsFor(targets: Services, all: Services): readonly Omission[] {
  const isServer = targets.every(({ server }) => server !== undefined);
  let kept = neededBy(targets, all);
  const reasonOf = (service: ComposeService) =>
    isServer ? whyNotWithServer(service, kept) : whyNotWithApplication(service, kept, all);
  for (;;) {
    const further = all.filter((service) => !kept.includes(service) && reasonOf(service) === undefined);
    if (further.length === 0) break;
    kept = neededBy([...kept, ...further], all);
  }
  return all.flatMap((service) => {
    const reason = kept.includes(service) ? undefined : reasonOf(service);
    return reason === undefined ? [] : { service, reason };
  });
}

const forOperators = 'a tool for operators';

function whyNotWithServer(service: ComposeService, kept: Services): string | undefined {
  if (service.role === 'tool') return forOperators;
  const isMember = service.server !== undefined && kept.some(({ server }) => server === service.server);
  const used = usedBy(service, kept);
  const supports = ['job', 'store'].includes(service.role) && used.length > 0 && used.length === service.uses.length;
  return isMember || supports || preparesVolume(service, kept) ? undefined : 'which the client does not reach';
}

function preparesVolume(service: ComposeService, kept: Services): boolean {
  return service.role === 'job' && kept.some((other) => shareVolume(service, other));
}

/** It runs the application's code between two of its stores, as the relay of an outbox does. */
function isOwnWorker(service: ComposeService, kept: Services): boolean {
  const used = usedBy(service, kept);
  const hasOwnImage = kept.some(({ role, origin }) => role !== 'store' && origin === service.origin);
  return hasOwnImage && used.length > 1 && used.every(({ role }) => role === 'store');
}

function whyNotWithApplication(service: ComposeService, kept: Services, all: Services): string | undefined {
  const { name, role, published, uses } = service;
  if (role === 'tool' && needsEngine(service)) return 'which needs a container engine';
  if (role === 'tool') return isOwnWorker(service, kept) ? undefined : forOperators;
  if (role === 'proxy') return 'a proxy that the client bypasses';
  if (role === 'frontend') return 'which serves pages for browsers';
  if (isTemplate(service, all)) return 'a template for other services';
  // The address of a store is often in the code, or a default of the image.
  if (role === 'store' || role === 'worker' || preparesVolume(service, kept)) return undefined;
  const used = usedBy(service, kept);
  const users = all.filter((other) => other.uses.includes(name));
  const isOwn = kept.some((other) => other.role !== 'store' && haveOneMaker(service, other));
  if (role === 'backend' && !isOwn && isForeignUi(service) && isReachable(service, all)) return forOperators;
  if (used.some((other) => other.role === 'store')) return undefined;
  if (role === 'job' && users.length > 0) return 'a job for a service that is left out';
  const sharesProxy = users.some((user) => user.role === 'proxy') && used.length === uses.length;
  const mayPush = /stream|socket|push|realtime|(^|-)ws($|-)/.test(name);
  if (isOwn || sharesProxy || mayPush) return undefined;
  // Only other services can reach one without ports.
  const isInternal = published.length === 0 && (used.length > 0 || uses.length + users.length === 0);
  return isInternal ? undefined : 'which no needed service names';
}
