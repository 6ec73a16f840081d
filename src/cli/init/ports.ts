/** Finds the port on which a service speaks HTTP inside its container. Each source of evidence has a weight. */
import { instructionsOf } from './mentions.ts';
import { type ComposeService, storePorts, usualHttpPorts } from './services.ts';

/** FTP, SSH, mail, DNS, STUN, XMPP, IRC, MQTT with TLS, debuggers and gRPC. */
const otherPorts = [
  21, 22, 25, 110, 143, 465, 587, 993, 995, 1025, 53, 3478, 5349, 5222, 5223, 5269, 6667, 6697, 8883, 5005, 9229, 50051,
];

export function isTlsPort(port: number): boolean {
  return port % 1000 === 443;
}

/** A port with TLS is the last choice, because the client would need the certificate and its domain. */
export function httpPortOf(service: ComposeService): number | undefined {
  const weights = new Map<number, number>();
  for (const [weight, ports] of evidenceOf(service))
    for (const port of new Set(ports)) weights.set(port, (weights.get(port) ?? 0) + weight);
  // A port for both TCP and UDP carries calls or DNS, unless it is HTTP/3.
  const udp = (service.definition.ports ?? []).filter(({ protocol, target }) => protocol === 'udp' && target !== 443);
  const cgi = service.mentions.filter(({ line }) => /fastcgi|uwsgi/.test(line));
  const excluded = [...otherPorts, ...storePorts, ...udp.map(({ target }) => target), ...cgi.map(({ port }) => port)];
  const rankOf = (port: number) => {
    const preference = usualHttpPorts.indexOf(port);
    const bonus = preference < 0 ? 0 : 3 - preference / usualHttpPorts.length;
    return isTlsPort(port) ? 0 : (weights.get(port) ?? 0) + bonus;
  };
  return [...weights.keys()]
    .filter((port) => port > 0 && port < 65_536 && !excluded.includes(port))
    .sort((one, other) => rankOf(other) - rankOf(one))[0];
}

function evidenceOf(service: ComposeService): readonly (readonly [weight: number, ports: readonly number[]])[] {
  const { name, definition, published, mentions, lines } = service;
  const { ports = [], expose = [], labels = {}, healthcheck, build, entrypoint, command } = definition;
  const check = (healthcheck?.test ?? instructionsOf(build, 'HEALTHCHECK')).join(' ');
  const words = [...(entrypoint ?? []), ...(command ?? [])].join(' ');
  const settings = [...lines, ...instructionsOf(build, 'ENV')].join('\n');
  const portVariable = new RegExp(`^(?:\\w*(?:HTTP|WEB|APP|SERVER|LISTEN|VIRTUAL)_|${name}_)?PORT=(\\d+)$`, 'gim');
  const exposed = [...expose, ...instructionsOf(build, 'EXPOSE')].join(' ');
  const forwarded = Object.entries(labels).flatMap(([key, value]) => (key.endsWith('.port') ? Number(value) : []));
  return [
    [8, ports.filter(({ app_protocol }) => app_protocol === 'http').map(({ target }) => target)],
    [4, [...forwarded, ...mentions.flatMap(({ port }) => port ?? [])]],
    [4, /http:\/\/[\w.]+(\/|\s|$)/.test(check) ? [80] : numbersIn(check, /[a-z\d\]}][:/](\d{2,5})\b(?!\.)/g)],
    [3, numbersIn(settings, portVariable)],
    [3, numbersIn(words, /(?:(?:--port|\s-p)[ =]|(?:0\.0\.0\.0|\[::\]|[ =]):)(\d+)/g)],
    [2, published],
    [1, numbersIn(settings, /(?:=|0\.0\.0\.0|\/\/[+*]):(\d+)|^\s*(?:- )?"?(?:port|listen)"?[\s:=]+(\d+)\b(?!\.)/gm)],
    [1, numbersIn(exposed, /\b(\d+)\b(?!\/udp)/g)],
  ];
}

/** The first group of each match that has one. */
function numbersIn(text: string, pattern: RegExp): readonly number[] {
  return Array.from(text.matchAll(pattern), ([, ...groups]) => Number(groups.find((group) => group !== undefined)));
}
