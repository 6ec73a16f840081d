/**
 * Which servers a server depends on: those that it connects to, starts after, or reads the files of, and all that these
 * depend on. Instances of one program that talk depend on each other, because either may have opened the connection.
 */
import type { NodeId } from '../contract/index.ts';

export class Dependencies {
  readonly #programsOfServers: ReadonlyMap<NodeId, string>;
  readonly #direct = new Map<NodeId, Set<NodeId>>();

  constructor(programsOfServers: ReadonlyMap<NodeId, string>) {
    this.#programsOfServers = programsOfServers;
  }

  /** Ignores clients. */
  add(node: NodeId, dependency: NodeId): void {
    const program = this.#programsOfServers.get(node);
    const other = this.#programsOfServers.get(dependency);
    if (program === undefined || other === undefined) return;
    this.#direct.getOrInsertComputed(node, () => new Set()).add(dependency);
    if (program === other) this.#direct.getOrInsertComputed(dependency, () => new Set()).add(node);
  }

  /** Includes the server itself. */
  of(server: NodeId): ReadonlySet<NodeId> {
    const reached = new Set([server]);
    for (const node of reached) for (const next of this.#direct.get(node) ?? []) reached.add(next);
    return reached;
  }
}
