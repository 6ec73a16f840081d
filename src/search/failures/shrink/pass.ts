import type { FailingRun } from './candidate-runner.ts';
import type { Proposal } from './edit.ts';

/** `needed` names the parts that are known to make the failure disappear. */
export type Pass = (run: FailingRun, needed: ReadonlySet<string>) => readonly Proposal[];
