/**
 * Chooses the compose service that users talk to, and the services to run with it. It looks only at the structure of
 * the project, never at service names. An unneeded service only costs time, while a missing one breaks the system. So
 * every service is kept, except a proxy that the client bypasses.
 */
import { isStorePort, isTlsPort } from './ports.ts';
import { type ComposeService, isUsed, needsEngine, type Services, usedBy, writesFor } from './services.ts';

/** The services that users may talk to, the likeliest first. Empty only if there are no services. */
export function candidatesOf(all: Services): Services {
  const open = all.filter(isOpen);
  // A service that is not exposed but runs the same code as an exposed service is a background worker or a job.
  const isWorker = (service: ComposeService) => open.some(({ origin }) => origin === service.origin);
  const mayBeEntry = (service: ComposeService) =>
    open.includes(service) || (!isWorker(service) && (service.published.length > 0 || !isUsed(service, all)));
  const possible = all.filter((service) => mayBeEntry(service) && !onlyForwards(service, all));
  // Criteria for ranking the services, most important first. A later criterion only breaks ties.
  const criteria: readonly ((service: ComposeService) => boolean | number)[] = [
    isOpen,
    (service) => !service.published.some(isStorePort),
    // Prefer a service that uses back ends, such as a database. A service without back ends probably only serves static
    // pages, or leaves the data to another exposed service.
    (service) => backEndsOf(service, all).length > 0,
    ({ routes }) => routes.some(({ isDefault }) => isDefault),
    (service) => backEndsOf(service, all).length,
    exposureOf,
    // Prefer a service that another exposed service uses, because the other one is probably an add-on.
    (service) => isUsed(service, open),
    ({ definition }) => definition.build !== undefined,
  ];
  return (possible.length > 0 ? possible : all).toSorted(
    (one, other) => criteria.map((of) => Number(of(other)) - Number(of(one))).find((lead) => lead !== 0) ?? 0,
  );
}

const Exposure = { closed: 0, loopback: 1, public: 2 };

/**
 * Returns how widely the service is reachable from outside, directly or through a proxy. A database or broker counts as
 * not exposed (`closed`), even if it publishes a port.
 */
function exposureOf({ published, routes, definition: { ports = [] } }: ComposeService): number {
  if (routes.some(({ port }) => !isStorePort(port))) return Exposure.public;
  if (published.length === 0 || published.some(isStorePort)) return Exposure.closed;
  const isPublic = ports.some(({ protocol, host_ip = '' }) => protocol !== 'udp' && !/^(127\.|::1$)/.test(host_ip));
  return isPublic ? Exposure.public : Exposure.loopback;
}

export function isOpen(service: ComposeService): boolean {
  return exposureOf(service) !== Exposure.closed;
}

function backEndsOf(service: ComposeService, all: Services): Services {
  return usedBy(service, all).filter((other) => !isOpen(other) || exposureOf(other) < exposureOf(service));
}

function forwardsTo(proxy: ComposeService, { routes }: ComposeService): boolean {
  const readsLabels = needsEngine(proxy) && proxy.published.some((port) => port === 80 || port === 443);
  return routes.some((route) => (route.proxy === undefined ? readsLabels : route.proxy === proxy.name));
}

/** Whether the service is a pure proxy. An application may also forward some paths, but it has back ends of its own. */
function onlyForwards(service: ComposeService, all: Services): boolean {
  return all.some((other) => other !== service && forwardsTo(service, other)) && backEndsOf(service, all).length === 0;
}

/**
 * Returns the service that the client connects to: a proxy in front of the application, or else the application itself.
 * A proxy with TLS needs a certificate and a domain, and redirects plain HTTP. So the client bypasses such a proxy,
 * unless the application does not speak HTTP (for example, FastCGI).
 */
export function entryOf(application: ComposeService, all: Services): ComposeService {
  const speaksHttp = application.routes.some(({ isHttp }) => isHttp);
  const proxies = all.filter((proxy) => forwardsTo(proxy, application) && isOpen(proxy) && !needsEngine(proxy));
  return proxies.find(({ published }) => !(speaksHttp && published.some(isTlsPort))) ?? application;
}

export interface Selection {
  /** Proxies that the client bypasses, and that no other service uses. */
  readonly leftOut: Services;
  /** Services that are kept, although nothing in the compose file shows that the client needs them. */
  readonly doubtful: Services;
}

/** Decides which services to leave out, given that the client talks to `targets`. */
export function selectionFor(targets: Services, all: Services): Selection {
  const needed = new Set(targets);
  for (const service of needed)
    for (const other of all) {
      const isRelated = service.uses.includes(other.name) || service.origin === other.origin;
      if (isRelated || writesFor(other, service)) needed.add(other);
    }
  const bypassed = all.filter(
    (proxy) => isOpen(proxy) && !targets.includes(proxy) && targets.some((each) => forwardsTo(proxy, each)),
  );
  const isNeedless = (proxy: ComposeService) =>
    onlyForwards(proxy, all) && !isUsed(proxy, all) && !all.some((other) => other !== proxy && writesFor(proxy, other));
  const leftOut = bypassed.filter(isNeedless);
  const doubtful = all.filter((service) => !needed.has(service) || bypassed.includes(service));
  return { leftOut, doubtful: doubtful.filter((service) => !leftOut.includes(service)) };
}
