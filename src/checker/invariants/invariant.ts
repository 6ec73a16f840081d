/**
 * An invariant is a rule for a protocol's replicas and disks. Clients may never notice that one is broken, so the
 * message checker cannot find it. Invariants run under any guarantees, except where a guarantee names the rule.
 */
import type { NodeId, ObservationName, Property, ViolationDetails } from '../../contract/index.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Check } from '../messages/checks.ts';
import type { MessageChecker } from '../messages/message-checker.ts';
import type { RunFacts } from '../run-facts.ts';

export interface InvariantCheck extends Check {
  /**
   * Most violations of such a check follow from a message that is lost, repeated or out of order. It ends no run, and
   * is a finding only if the run has no other.
   */
  readonly isSymptom?: true;
}

export interface Invariant<Name extends string = string> {
  readonly checks: Readonly<Record<Name, InvariantCheck>>;
  /** The parts that a run leaves unchecked if its protocol lacks an observation or a disk reader. */
  readonly needs: readonly (readonly [check: NoInfer<Name>, question: string, ObservationName | 'disk reader'])[];
  create(context: InvariantContext<NoInfer<Name>>): Property;
}

export interface InvariantContext<Name extends string> extends RunFacts {
  readonly cluster: Cluster;
  readonly messages: Pick<MessageChecker, 'rooms' | 'messages'>;
  nameOf(node: NodeId): string;
  report(check: Name, finding: ViolationDetails): void;
}
