/** The error for a program that does not work in the user's setup. It has the evidence that a finding would have had. */

import { defined } from '../../base/assert.ts';
import { printable } from '../../base/escape.ts';
import { masked, type Secrets } from '../../base/secrets.ts';
import type { NodeId } from '../../contract/index.ts';
import { type Scenario, startDateHints } from '../../scenario/index.ts';
import type { FailedProgram } from '../../simulator/diagnosis.ts';
import type { Diagnosis, Simulator } from '../../simulator/index.ts';
import type { Trace } from '../trace.ts';
import { SetupError } from './layout.ts';

interface EndedRun {
  readonly simulator: Simulator;
  readonly diagnosis: Diagnosis;
  readonly scenario: Scenario;
  readonly trace: Trace | undefined;
  readonly secrets: Secrets | undefined;
}

export class ProgramSetupError extends SetupError {
  readonly node: NodeId;
  readonly trace: Trace;
  /** The last lines of each program. */
  readonly output: ReadonlyMap<NodeId, readonly string[]>;
  /** Likely mistakes in the setup, and remedies. */
  readonly hints: readonly string[];

  constructor({ node, message, hasRemedy }: FailedProgram, run: EndedRun) {
    const { simulator, diagnosis, scenario, secrets } = run;
    const shown = (text: string) => printable(masked(secrets, text));
    const failed = simulator.node(node).runsOn;
    super(shown(message), ['programs', defined(failed.spec.program, 'the failed program').name]);
    this.node = failed.id;
    this.trace = defined(run.trace, 'the trace of programs');
    this.output = new Map(
      [...simulator.participants, failed].map(({ id, spec }) => [id, spec.program?.output.map(shown) ?? []]),
    );
    const isAwaited = simulator.participants
      .flatMap(({ id }) => simulator.nodeControl.unmetDependenciesOf(id))
      .some((unmet) => unmet.node.id === failed.id && unmet.condition === 'ready');
    const hints = [
      ...diagnosis.remarks().warnings,
      ...(diagnosis.starts?.hintsFor(failed.id, isAwaited) ?? []),
      ...startDateHints(scenario.startDateUs, [message, ...this.output.values()].flat()),
    ];
    this.hints = hasRemedy ? [] : hints.map(shown);
  }
}
