/**
 * Reads where a reverse proxy sends requests: from the configuration of nginx, Caddy, HAProxy, Apache or Traefik, and
 * from the labels that a proxy gets from the container engine. It ignores host names and rewrites.
 */
import type { Service } from '../../scenario/compose/project.ts';

export interface Route {
  /** Whether the route handles `/`, and therefore every path that has no route of its own. */
  readonly isDefault: boolean;
  /** False for FastCGI and uWSGI, which only the proxy speaks. */
  readonly isHttp: boolean;
  readonly port: number | undefined;
}

export interface Forward extends Omit<Route, 'port'> {
  /** The configuration lines that contain the destination addresses. */
  readonly lines: readonly string[];
}

const directive =
  /(?:^|[\s{;])(proxy_?pass|reverse[_-]proxy|(?:fastcgi|uwsgi)_pass|php_fastcgi|(?:default|use)_backend)\s+([^;]*)/i;
const blockWithPath = /^\s*(?:location|handle|handle_path|route)\s+(?:[=~^*]+\s+)?([^\s{]+)/;

export function forwardsIn(lines: readonly string[]): readonly Forward[] {
  const forwards: Forward[] = [];
  /** A stack with one element per open `{` block: the URL path that the block handles, if it names one. */
  const paths: (string | undefined)[] = [];
  for (const [index, line] of lines.entries()) {
    for (const _ of line.matchAll(/\{/g)) paths.push(blockWithPath.exec(line)?.[1]);
    const [, verb, rest = ''] = directive.exec(line) ?? [];
    if (verb !== undefined) {
      const path = /^"?([/@][^\s"]*)/.exec(rest)?.[1] ?? paths.findLast((each) => each !== undefined);
      forwards.push({
        isDefault: verb !== 'use_backend' && isRoot(path),
        isHttp: !/cgi|wsgi/.test(verb),
        lines: [...blockAt(index, lines), ...definitionOf(rest, lines)],
      });
    }
    // Traefik's `loadBalancer` sections and HAProxy's `listen` sections list their servers without a forwarding
    // directive.
    if (/^\s*(\[.*\.)?loadBalancer\b|^listen\s+[a-z]/i.test(line))
      forwards.push({ isDefault: true, isHttp: true, lines: blockAt(index, lines) });
    for (const _ of line.matchAll(/\}/g)) paths.pop();
  }
  return forwards;
}

function isRoot(path = '/'): boolean {
  return /^\/\*?$/.test(path);
}

/** Returns the lines that define the upstream, backend or variable named in a directive's argument. */
function definitionOf(argument: string, lines: readonly string[]): readonly string[] {
  const name = /^(?:\w+:\/\/)?\$?([\w.-]+)/.exec(argument)?.[1];
  return lines.flatMap((line, index) => {
    const defined = /^\s*(?:upstream\s+|backend\s+|set\s+\$)([\w.-]+)/.exec(line)?.[1];
    return defined !== undefined && defined === name ? blockAt(index, lines) : [];
  });
}

/** Returns the line at `start` with the indented lines below it. A TOML table instead ends at the next table header. */
function blockAt(start: number, lines: readonly string[]): readonly string[] {
  const [first = '', ...rest] = lines.slice(start);
  const isOutside = (line: string) =>
    /^\s*\[/.test(first) ? /^\s*\[/.test(line) : line.trim() !== '' && line.search(/\S/) <= first.search(/\S/);
  const end = rest.findIndex(isOutside);
  return [first, ...rest.slice(0, end < 0 ? undefined : end)];
}

/** Returns the route that a service's labels or variables set up in Traefik, caddy-docker-proxy or nginx-proxy. */
export function labelledRouteOf({ labels = {}, environment = {} }: Service): Route | undefined {
  const valuesOf = (key: RegExp) =>
    Object.entries({ ...labels, ...environment }).flatMap(([name, value]) => (value && key.test(name) ? value : []));
  const rules = valuesOf(/^traefik\.(http\.routers\..*|.*frontend)\.rule$|^caddy.*reverse_proxy$|^VIRTUAL_HOST$/);
  if (rules.length === 0 || labels['traefik.enable'] === 'false') return undefined;
  const [port] = valuesOf(/^traefik\.(?!tcp|udp).*port$|^caddy.*reverse_proxy$|^VIRTUAL_PORT$/i).flatMap(
    (value) => /(\d+)\W*$/.exec(value)?.[1] ?? [],
  );
  return {
    isDefault: rules.some((rule) => isRoot(/(?<!!)Path\w*[(:][`"]?([^`")]*)/.exec(rule)?.[1])),
    isHttp: true,
    port: port === undefined ? undefined : Number(port),
  };
}
