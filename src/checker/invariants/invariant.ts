/**
 * An invariant is a rule for a protocol's replicas and disks. Clients may never notice that one is broken, so the
 * message checker cannot find the violation. Invariants apply whatever guarantees the system claims, unless a weaker
 * guarantee explicitly relaxes the rule.
 */
import type { NodeId, ObservationName, Property, ViolationDetails } from '../../contract/index.ts';
import type { ObservedCluster } from '../cluster/cluster.ts';
import type { Check } from '../messages/checks.ts';
import type { MessageChecker } from '../messages/message-checker.ts';
import type { CheckerFacts } from '../run-facts.ts';

export interface InvariantCheck extends Check {
  /**
   * Set for a check that usually fails as a side effect of a lost, duplicated or reordered message. Its violation
   * counts as a root cause only if the run has no other violation.
   */
  readonly isSymptom?: true;
}

export interface Invariant<Name extends string = string, Context = InvariantContext<Name>> {
  readonly checks: Readonly<Record<Name, InvariantCheck>>;
  /** The checks that are skipped if the protocol does not report a certain event, or has no parser for its disks. */
  readonly needs: readonly (readonly [check: NoInfer<Name>, question: string, ObservationName | 'disk reader'])[];
  create(context: Context): Property;
}

export interface InvariantContext<Name extends string> extends CheckerFacts, InvariantReporter<Name> {
  readonly cluster: ObservedCluster;
  readonly messages: Pick<MessageChecker, 'rooms' | 'messages' | 'disturbances'>;
}

export interface InvariantReporter<Name extends string> {
  nameOf(node: NodeId): string;
  report(check: Name, finding: ViolationDetails): void;
}
