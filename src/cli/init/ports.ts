/** Finds the port on which a service speaks HTTP inside its container. */
import { instructionsOf } from './mentions.ts';
import type { ComposeService } from './services.ts';

interface HostAddress {
  readonly address: string;
  /** The port inside the container. */
  readonly port: number;
}

/** The registered ports of databases, caches and brokers. */
const storePorts = [1433, 1521, 1883, 2181, 2379, 3306, 4222, 5432, 5672, 6379, 9042, 9092, 11211, 26379, 27017];
/**
 * Other ports that do not serve plain HTTP: FTP, SSH, mail, DNS, STUN, XMPP, IRC, MQTT with TLS, debuggers and gRPC.
 */
const otherPorts = [
  21, 22, 25, 110, 143, 465, 587, 993, 995, 1025, 53, 3478, 5349, 5222, 5223, 5269, 6667, 6697, 8883, 5005, 9229, 50051,
];

export function isTlsPort(port: number): boolean {
  return port % 1000 === 443;
}

export function isStorePort(port: number | undefined): boolean {
  return port !== undefined && storePorts.includes(port);
}

/**
 * Returns the likely HTTP ports of a service, best first. `sourcesOf` lists the places that may name a port, and the
 * first place that names any is used. Ports that a second place also names rank higher. TLS ports are returned only if
 * no place names a plain port, because the client would need the certificate and its domain.
 */
export function httpPortsOf(service: ComposeService): readonly number[] {
  // A port that is also published for UDP carries audio, video or DNS. The exception is 443, for HTTP/3.
  const udp = (service.definition.ports ?? []).filter(({ protocol, target }) => protocol === 'udp' && target !== 443);
  const cgi = service.routes.filter(({ isHttp }) => !isHttp);
  const excluded = [...otherPorts, ...storePorts, ...udp.map(({ target }) => target), ...cgi.map(({ port }) => port)];
  const sources = sourcesOf(service).map((ports) => [...new Set(ports)].filter((port) => !excluded.includes(port)));
  const plain = sources.map((ports) => ports.filter((port) => !isTlsPort(port)));
  const ports = [...plain, ...sources].find(({ length }) => length > 0) ?? [];
  const confirmed = sources.flat().filter((port, nth, all) => ports.includes(port) && all.indexOf(port) < nth);
  return [...new Set([...confirmed, ...ports])];
}

/** The addresses under which a browser on the host reaches the service. */
export function hostAddressesOf({ definition: { ports = [] } }: ComposeService): readonly HostAddress[] {
  return ports
    .filter(
      ({ protocol, target, published = '' }) => protocol !== 'udp' && !isStorePort(target) && /^\d+$/.test(published),
    )
    .map(({ target, published }) => ({ address: `localhost:${published}`, port: target }));
}

function sourcesOf({
  definition,
  published,
  mentioned,
  routes,
  lines,
}: ComposeService): readonly (readonly number[])[] {
  const { ports = [], expose = [], healthcheck, build, entrypoint, command } = definition;
  const check = (healthcheck?.test ?? instructionsOf(build, 'HEALTHCHECK')).join(' ');
  const words = [...(entrypoint ?? []), ...(command ?? [])].join(' ');
  const settings = [...lines, ...instructionsOf(build, 'ENV')].join('\n');
  return [
    ports.filter(({ app_protocol }) => app_protocol === 'http').map(({ target }) => target),
    routes.filter(({ isDefault }) => isDefault).flatMap(({ port }) => port ?? []),
    routes.flatMap(({ port, proxy }) => port ?? (proxy === undefined ? [] : 80)),
    published,
    numbersIn(settings, /^PORT=(\d+)$/gm),
    numbersIn(words, /(?:(?:--port|\s-p)[ =]|(?:0\.0\.0\.0|\[::\]|[ =]):)(\d+)/g),
    /http:\/\/[\w.]+(\/|\s|$)/.test(check) ? [80] : numbersIn(check, /[a-z\d\]}][:/](\d{2,5})\b(?!\.)/g),
    mentioned,
    numbersIn([...expose, ...instructionsOf(build, 'EXPOSE')].join(' '), /\b(\d+)\b(?!\/udp)/g),
    numbersIn(settings, /(?:=:|0\.0\.0\.0:|\/\/[+*]:|^\s*(?:- )?"?(?:port|listen)"?[\s:=]+)(\d+)\b(?!\.)/gm),
  ];
}

function numbersIn(text: string, pattern: RegExp): readonly number[] {
  return Array.from(text.matchAll(pattern), ([, number]) => Number(number));
}
