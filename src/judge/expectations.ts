/**
 * The coverage that a scenario requires, and the reason for an inconclusive verdict that each coverage gap produces.
 */
import type { OpenQuestion } from './verdict.ts';

/** In parts per million: the fraction of runs that must meet an expectation. */
export const allRunsPpm = 1_000_000;
export const anyRunPpm = 0;

export const unmetKinds = [
  'deliveries',
  'echoes',
  'acknowledgement',
  'agreement',
  'persistence',
  'rejected',
  'change',
  'sometimes',
  'fault-rule',
  'outside-model',
  'fault-setting',
  'at-least',
] as const;

/**
 * Something that the scenario requires and this run did not show.
 *
 * - `deliveries`: no message was delivered.
 * - `echoes`: every delivery may be a local echo.
 * - `acknowledgement`: the sender `name` reported the outcome `unknown`, and never got an acknowledgement.
 * - `agreement`: no room has two correct receivers.
 * - `persistence`: a server restarted, but nothing could show whether messages survived.
 * - `fault-rule`: an entry of the scenario's `faults` never happened.
 * - `outside-model`: such an entry never happened, because it would have exceeded `model.faulty`.
 * - `fault-setting`: a fault of another section never happened, such as `network.loss`.
 * - `sometimes`: a coverage point was never reached.
 * - `rejected`: too many messages were rejected.
 * - `change`: an edit, deletion or kick was requested, and none of that kind was acknowledged.
 * - `at-least`: a fault happened fewer than `wanted` times.
 *
 * In a batch, a fraction `ofPpm` of the runs must meet an `at-least`, and one run is enough for any other kind. A run
 * by itself must meet an expectation only if `ofPpm` is one million.
 */
export interface UnmetExpectation {
  readonly kind: (typeof unmetKinds)[number];
  readonly name: string;
  readonly found: number;
  readonly wanted: number;
  readonly ofPpm: number;
  /** For a `fault-rule`: the role that the fault targets, if no node has that role. */
  readonly missingRole?: string | undefined;
}

export function questionOfUnmet({ kind, name, found, wanted, missingRole }: UnmetExpectation): OpenQuestion {
  const allowMiss = 'to allow this, add `at-least: 0` to the fault';
  switch (kind) {
    case 'deliveries':
      return nothingDelivered;
    case 'echoes':
      return onlyEchoes;
    case 'acknowledgement':
      return {
        kind: 'no-acknowledgement',
        reason: `${name} never got an acknowledgement`,
        remedy: 'check that the service answers each send, and that the client reports the answer',
      };
    case 'agreement':
      return untestedAgreement;
    case 'persistence':
      return {
        kind: 'persistence',
        reason: 'a server restarted, and nothing shows whether messages survived',
        remedy: 'let clients handle `read`, or claim `history: none` or `persisted: false` in `guarantees`',
      };
    case 'rejected':
      return unmet(
        `rejected messages: ${found}, at most ${wanted} allowed`,
        'to allow more, raise `workload.rejected`',
      );
    case 'change':
      return unmet(`no ${name} was acknowledged`, seeChanges(name));
    case 'sometimes':
      return unmet(`"${name}" never happened`, 'to allow this, remove it from `sometimes`');
    case 'fault-rule':
      if (missingRole === undefined) return unmet(`fault "${name}" never happened`, allowMiss);
      return unmet(
        `fault "${name}" never happened, because this system has no ${missingRole}`,
        'give the fault another target, such as `node`',
      );
    case 'outside-model':
      return unmet(
        `fault "${name}" is outside the model, and did not happen: too many nodes would be down or recovering`,
        'raise `model.faulty`, or inject the fault later or on fewer nodes',
      );
    case 'fault-setting':
      return unmet(`fault "${name}" never happened`, `to allow this, write \`at-least: { ${name}: 0 }\``);
    case 'at-least':
      return tooRare(`occurrences of "${name}": ${found}, at least ${wanted} required`);
  }
}

function seeChanges(kind: string): string {
  return `check the client's \`${kind}\`, and that the service allows it; the logs have the errors`;
}

export const nothingDelivered: OpenQuestion = {
  kind: 'no-delivery',
  reason: 'nothing was delivered',
  remedy: 'check that clients send messages, and report those that they get',
};

/** The clients work, because probes or final reads got through. */
export const workloadUndelivered: OpenQuestion = {
  kind: 'no-delivery',
  reason: 'no message of the workload was delivered',
  remedy: 'send more messages, also between the faults',
};

export const untestedAgreement = unmet(
  'agreement was not tested: no room has two correct receivers',
  'raise `topology.clients`, or let fewer clients crash permanently',
);

export const onlyEchoes: OpenQuestion = {
  kind: 'no-delivery',
  reason: 'senders delivered only their own messages, which may be local echoes',
  remedy: 'check that another client is in the room, and reports the messages that it gets',
};

export function tooRare(reason: string): OpenQuestion {
  return unmet(reason, 'make the fault more likely, or lower `at-least`');
}

/** `where` says which runs lack the expected finding, such as `with any of 20 seeds`. */
export function missingFinding(names: readonly string[], where?: string): OpenQuestion {
  const reason = `expected ${names.join(' or ')}, but it did not happen${where === undefined ? '' : ` ${where}`}`;
  return unmet(reason, 'if the bug is fixed, remove `expect`');
}

export function unmet(reason: string, remedy: string): OpenQuestion {
  return { kind: 'expectation', reason, remedy };
}
