/** The services of a compose file as a graph: which one uses which, and where proxies send requests. */
import type { TranslatedService } from '../../scenario/compose/translate.ts';
import { linesOf, mentionsOf } from './mentions.ts';
import { forwardsIn, labelledRouteOf, type Route } from './routes.ts';

export interface ComposeService extends TranslatedService {
  readonly lines: readonly string[];
  /** The service's build context, or its image without the tag. Services with the same origin run the same code. */
  readonly origin: string;
  /** The container ports that this service publishes for TCP. */
  readonly published: readonly number[];
  /** The ports at which the configurations of other services address this service. */
  readonly mentioned: readonly number[];
  /**
   * The names of the services that this service depends on, or mentions in its configuration. Compose treats `links` as
   * dependencies too.
   */
  readonly uses: readonly string[];
  /** The proxy routes to this service. A route from a label has no `proxy`, because any proxy may read the label. */
  readonly routes: readonly (Route & { readonly proxy?: string })[];
}

export type Services = readonly ComposeService[];

export function servicesOf(programs: readonly TranslatedService[]): Services {
  const read = programs.map((program) => {
    const lines = linesOf(program);
    return { program, lines, forwards: forwardsIn(lines) };
  });
  return read.map(({ program, lines }) => {
    const { image = '', build, ports = [], depends_on = {} } = program.definition;
    const others = read.filter((other) => other.program !== program);
    const configured = others.flatMap(({ program: { name: proxy }, forwards }) =>
      forwards.flatMap(({ lines, ...route }) => mentionsOf(program, lines).map((port) => ({ ...route, proxy, port }))),
    );
    return {
      ...program,
      lines,
      origin: build?.context ?? repositoryOf(image),
      published: ports.filter(({ protocol }) => protocol !== 'udp').map(({ target }) => target),
      mentioned: others.flatMap((other) => mentionsOf(program, other.lines)).filter((port) => port !== undefined),
      uses: others
        .map((other) => other.program)
        .filter((other) => Object.hasOwn(depends_on, other.service) || mentionsOf(other, lines).length > 0)
        .map(({ name }) => name),
      routes: [configured, labelledRouteOf(program.definition) ?? []].flat(),
    };
  });
}

export function repositoryOf(image: string): string {
  return image.replace(/[@ ].*/, '').replace(/:[^/:]*$/, '');
}

export function usedBy({ uses }: ComposeService, all: Services): Services {
  return all.filter(({ name }) => uses.includes(name));
}

export function isUsed({ name }: ComposeService, all: Services): boolean {
  return all.some(({ uses }) => uses.includes(name));
}

export function needsEngine({ definition: { volumes = [] } }: ComposeService): boolean {
  return volumes.some(({ source }) => source?.endsWith('/docker.sock'));
}

/** Whether `writer` may write to a volume or folder that `reader` mounts. */
export function writesFor(writer: ComposeService, reader: ComposeService): boolean {
  const sharedBy = ({ definition: { volumes = [] }, keys }: ComposeService) =>
    volumes.filter(({ target }) => Object.hasOwn(keys.shared ?? {}, target));
  return sharedBy(writer).some(
    ({ source, read_only }) => !read_only && sharedBy(reader).some((mount) => mount.source === source),
  );
}
