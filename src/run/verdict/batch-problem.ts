// Imports nothing, because the command needs its exit codes before it loads the engine.

/**
 * Why a batch is not as expected. `vacuous`: too little happened, or a limit cut the run short. `diverged`: runs are not deterministic, so they prove
 * nothing. `unfinished`: a run has no result.
 */
export interface BatchProblem {
  readonly kind: 'verdict' | 'vacuous' | 'diverged' | 'unfinished';
  /** Without the scenario's name and without a full stop. */
  readonly description: string;
}

/** Whether the batch has neither passed nor shown anything wrong. A busy machine can leave a run unfinished. */
export function batchProvesNothing({ problems }: { readonly problems: readonly BatchProblem[] }): boolean {
  return problems.length > 0 && problems.every(({ kind }) => kind === 'vacuous' || kind === 'unfinished');
}
