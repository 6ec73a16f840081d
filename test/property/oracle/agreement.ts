/** Checks a history with the checker and with the oracle, and reports where their results differ. */
import type { PropertyFactory, Violation } from '../../../src/contract/index.ts';
import { checkHistory, describeHistory } from './check-history.ts';
import type { History } from './facts.ts';
import { contractViolations, oracles } from './oracle.ts';

export interface Disagreement {
  readonly history: History;
  readonly property: string;
  /** The violations that the oracle and the property found. One of the two is empty. */
  readonly oracle: readonly string[];
  readonly online: readonly Violation[];
}

export interface Comparison {
  /** By property, what the oracle says. */
  readonly oracle: ReadonlyMap<string, readonly string[]>;
  readonly disagreements: readonly Disagreement[];
}

/** Compares property by property. */
export function compare(history: History, properties: readonly PropertyFactory[]): Comparison {
  const oracle = contractViolations(history);
  const { violations } = checkHistory(history, properties);
  const names = properties.map(({ name }) => name).filter((name) => oracles.has(name));
  const disagreements: Disagreement[] = [];
  for (const property of hasOwnOrder(history, oracle) ? names : ['ordered']) {
    const said = {
      oracle: oracle.get(property) ?? [],
      online: violations.filter((each) => each.property === property),
    };
    if (said.oracle.length > 0 !== said.online.length > 0) disagreements.push({ history, property, ...said });
  }
  return { oracle, disagreements };
}

/**
 * If replicas do not report what they apply, the order of a room follows from deliveries. A client that delivers
 * out of order then fixes a position for the oracle, but not for the checker, which blames no other client for it.
 * Both report the wrong order, so only `ordered` is compared.
 */
function hasOwnOrder({ setup }: History, oracle: ReadonlyMap<string, readonly string[]>): boolean {
  return setup.observes.includes('applied') || !oracle.has('ordered');
}

/** A disagreement in sentences. */
export function describeDisagreement({ history, property, oracle, online }: Disagreement): string {
  const says = ({ check, event, description }: Violation) => `  ${check} at ${event}: ${description}`;
  return [
    `${property}: ${online.length === 0 ? 'only the oracle finds a violation' : 'only the property finds a violation'}`,
    ...oracle.map((violation) => `  ${violation}`),
    ...online.map(says),
    describeHistory(history),
  ].join('\n');
}
