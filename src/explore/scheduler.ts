/**
 * Distributes the runs of an exploration to a pool of workers and collects the results. Neither the set of runs nor the
 * results depend on which worker is faster.
 */

import type { CompactCheckpoints } from '../failures/failure.ts';
import type { RunResult } from '../run/index.ts';
import type { CheckedResult } from '../run/self-check.ts';
import type { ScenarioError } from '../scenario/index.ts';
import { type CaughtFailure, isSelfChecked, type LostRun, type RunRecord, type Subject } from './findings.ts';
import { eventsToFailure, type FailureGroup, groupKeyOf, recordsByFinding, unexpectedSignature } from './summary.ts';
import type { Pool, Reply } from './workers/pool.ts';
import type { Task } from './workers/tasks.ts';

export interface RunRequest {
  readonly subject: number;
  readonly seedIndex: number;
  readonly seed: string;
  /** The run is given up at this time of `Date.now()`. */
  readonly untilMs?: number;
}

export interface ExplorationListener {
  onStart?(subjects: readonly Subject[]): void;
  onRun?(ran: RunRecord): void;
  onLostRun?(lost: LostRun): void;
  /** A failure was recorded, or replaced by a smaller one. */
  onFailure?(caught: CaughtFailure): void;
}

interface SchedulerOptions {
  readonly tool: string;
  readonly selfCheckPpm: number;
  readonly stopOnFirst: boolean;
  /** Whether the first failure of each group is run again at once, for its file and timeline. If not, each run is explained. */
  readonly recordsFailures: boolean;
  /** Whether to start no more runs. */
  readonly isInterrupted: () => boolean;
  readonly listener: ExplorationListener;
}

interface FailedRun extends Pick<RunRequest, 'subject' | 'seedIndex'> {
  readonly found: CheckedResult;
  /** Only for the first failure of a group. */
  readonly checkpoints: CompactCheckpoints | undefined;
  readonly signature: string;
  readonly group: string;
  readonly events: number;
}

/** A run of programs takes about a second, and a table may have many red cells. `tutti shrink` goes further. */
const maxProgramShrinkRuns = 80;

export class SeedScheduler {
  readonly setupErrors = new Map<number, ScenarioError>();
  bug: { readonly message: string; readonly stack: string } | undefined;
  readonly #subjects: readonly Subject[];
  readonly #pool: Pool;
  readonly #options: SchedulerOptions;
  #runs: RunRecord[] = [];
  #lost: LostRun[] = [];
  /** The order of the first failure, if `stopOnFirst` is set. */
  #firstFailure = Number.POSITIVE_INFINITY;
  /** The first result of each subject. */
  readonly #firstResults = new Map<number, RunResult>();
  /** Recorded failures by subject, signature and place. */
  readonly #caught = new Map<string, CaughtFailure>();
  /** Groups with a recorded failure, or one in `#toRecord`. */
  readonly #knownGroups = new Set<string>();
  readonly #toRecord: FailedRun[] = [];

  constructor(subjects: readonly Subject[], pool: Pool, options: SchedulerOptions) {
    this.#subjects = subjects;
    this.#pool = pool;
    this.#options = options;
  }

  /** In order of subject and place. Leaves out runs after the first failure if that ended the exploration. */
  get runs(): readonly RunRecord[] {
    return this.#inOrder(this.#runs);
  }

  get lost(): readonly LostRun[] {
    return this.#inOrder(this.#lost);
  }

  get isInterrupted(): boolean {
    return this.#options.isInterrupted();
  }

  /** Whether the first failure ended the exploration. */
  get isStoppedByFailure(): boolean {
    return this.#firstFailure < Number.POSITIVE_INFINITY;
  }

  /** The number of different failures so far. */
  get failures(): number {
    return this.#knownGroups.size;
  }

  get #isOver(): boolean {
    return this.isInterrupted || this.bug !== undefined;
  }

  /** Makes the requested runs. Records the first failure of each new group at once. */
  async run(requests: Iterator<RunRequest>): Promise<void> {
    const { selfCheckPpm, tool, recordsFailures } = this.#options;
    const next = (): RunRequest | undefined => {
      const step = this.isStoppedByFailure ? undefined : requests.next();
      if (step === undefined || step.done === true) return undefined;
      return this.setupErrors.has(step.value.subject) ? next() : step.value;
    };
    await this.#runOnWorkers(
      () => {
        const failedRun = this.#toRecord.shift();
        if (failedRun !== undefined) {
          const { subject, found, signature, checkpoints } = failedRun;
          const task = { kind: 'record', subject, found, signature, tool, checkpoints } as const;
          return { task, onReply: (reply) => this.#recordFinished(failedRun, reply) };
        }
        const request = next();
        if (request === undefined) return undefined;
        const runsTwice =
          isSelfChecked(request.seedIndex, selfCheckPpm) && this.#subjects[request.subject]?.isRegression === false;
        const { subject, seed, untilMs } = request;
        const isExplained = !recordsFailures || this.#subjects[subject]?.isRegression === true;
        return {
          task: { kind: 'run', subject, seed, isChecked: runsTwice, isExplained, untilMs },
          onReply: (reply) => this.#runFinished(request, reply),
        };
      },
      () => this.#isOver,
    );
  }

  /** Runs a source of the pool that is not one of the subjects. */
  async runCanary(subject: number, seed: string): Promise<Reply> {
    return this.#pool.run({ kind: 'run', subject, seed, isChecked: false }, 0);
  }

  /** Records the fastest failure of each group, even after an interrupt. */
  async record(groups: readonly FailureGroup[]): Promise<void> {
    const { tool } = this.#options;
    const queue = groups.flatMap(({ signature, runs: [ran] }) => {
      return ran === undefined || this.caught(ran, signature) !== undefined ? [] : [{ ran, signature }];
    });
    await this.#runOnWorkers(
      () => {
        const one = queue.shift();
        if (one === undefined) return undefined;
        const failedRun = this.#failedRunOf(one.ran, one.signature);
        const { subject, found, signature } = failedRun;
        return {
          task: { kind: 'record', subject, found, signature, tool, checkpoints: undefined },
          onReply: (reply) => this.#recordFinished(failedRun, reply),
        };
      },
      () => this.bug !== undefined,
    );
  }

  /** Shrinks recorded failures until `endMs`, a time of `performance.now()`. Each gets an equal share of the time. */
  async shrink(all: readonly CaughtFailure[], maxRuns: number, endMs: number): Promise<void> {
    const queue = [...all];
    await this.#runOnWorkers(
      () => {
        const one = queue.shift();
        if (one === undefined) return undefined;
        const { subject, failure } = one;
        const runs = failure.folder === undefined ? maxRuns : Math.min(maxRuns, maxProgramShrinkRuns);
        const share = Math.min(1, this.#pool.size / (queue.length + 1));
        const untilMs = Date.now() + (endMs - performance.now()) * share;
        return {
          task: { kind: 'shrink', subject, failure, runs, untilMs },
          onReply: (reply) => {
            if (reply.kind === 'recorded' && reply.failure !== undefined)
              this.#store({ ...one, failure: reply.failure, report: reply.report });
            else if (reply.kind === 'bug') this.bug = reply;
          },
        };
      },
      () => this.#isOver || performance.now() >= endMs,
    );
  }

  /** The recorded failure of a run. */
  caught(
    { subject, seedIndex }: Pick<RunRecord, 'subject' | 'seedIndex'>,
    signature: string,
  ): CaughtFailure | undefined {
    return this.#caught.get(failureKey(subject, signature, seedIndex));
  }

  /** Gives each worker one task after the other. */
  async #runOnWorkers(
    next: () => { readonly task: Task; readonly onReply: (reply: Reply) => void } | undefined,
    isOver: () => boolean,
  ): Promise<void> {
    const work = async (_: unknown, worker: number) => {
      while (!isOver()) {
        const job = next();
        if (job === undefined) return;
        job.onReply(await this.#pool.run(job.task, worker));
      }
    };
    await Promise.all(Array.from({ length: this.#pool.size }, work));
  }

  #runFinished({ subject, seedIndex, seed }: RunRequest, reply: Reply): void {
    if (reply.kind === 'setup-error') this.setupErrors.set(subject, reply.error);
    else if (reply.kind === 'bug') this.bug = reply;
    else if (reply.kind === 'lost') {
      const lost = { subject, seedIndex, seed, why: reply.why };
      this.#lost.push(lost);
      this.#options.listener.onLostRun?.(lost);
      this.#stopAt(lost);
    } else if (reply.kind === 'ran') {
      const result = shareEqualLists(reply.result, this.#firstResults.get(subject));
      if (!this.#firstResults.has(subject)) this.#firstResults.set(subject, result);
      const ran = { subject, seedIndex, result, selfCheck: reply.selfCheck };
      this.#runs.push(ran);
      this.#options.listener.onRun?.(ran);
      for (const each of recordsByFinding(ran, this.#subjects[subject])) this.#checkRun(each, reply.checkpoints);
    }
  }

  #checkRun(ran: RunRecord, checkpoints: CompactCheckpoints | undefined): void {
    const signature = unexpectedSignature(ran, this.#subjects[ran.subject]);
    const isBroken = this.#subjects[ran.subject]?.isRegression === true && !ran.result.asExpected;
    if (signature !== undefined || isBroken || ran.selfCheck?.divergence !== undefined) this.#stopAt(ran);
    if (!this.#options.recordsFailures || signature === undefined) return;
    const failedRun = this.#failedRunOf(ran, signature, checkpoints);
    if (!this.#knownGroups.has(failedRun.group)) this.#toRecord.push(failedRun);
    this.#knownGroups.add(failedRun.group);
  }

  #failedRunOf(ran: RunRecord, signature: string, checkpoints?: CompactCheckpoints): FailedRun {
    const { subject, seedIndex, result } = ran;
    const { seed, digest, violations } = result;
    const group = groupKeyOf(ran, this.#subjects[subject]);
    const events = eventsToFailure(ran);
    return { subject, seedIndex, found: { seed, digest, violations }, checkpoints, signature, group, events };
  }

  #stopAt(at: Pick<RunRecord, 'subject' | 'seedIndex'>): void {
    if (this.#options.stopOnFirst) this.#firstFailure = Math.min(this.#firstFailure, this.#orderOf(at));
  }

  #recordFinished({ subject, seedIndex, found: { seed }, signature, group, events }: FailedRun, reply: Reply): void {
    if (reply.kind === 'bug') this.bug = reply;
    if (reply.kind !== 'recorded') return;
    const { failure, report, selfCheck } = reply;
    if (failure !== undefined) this.#store({ subject, seedIndex, seed, signature, group, events, failure, report });
    if (selfCheck === undefined) return;
    this.#runs = this.#runs.map((ran) => {
      // An existing self-check knows more: it could compare with the original run.
      const isKnown = ran.selfCheck?.divergence?.window !== undefined;
      return ran.subject === subject && ran.seedIndex === seedIndex && !isKnown ? { ...ran, selfCheck } : ran;
    });
  }

  #store(caught: CaughtFailure): void {
    this.#caught.set(failureKey(caught.subject, caught.signature, caught.seedIndex), caught);
    this.#options.listener.onFailure?.(caught);
  }

  #orderOf({ subject, seedIndex }: Pick<RunRecord, 'subject' | 'seedIndex'>): number {
    return seedIndex * this.#subjects.length + subject;
  }

  #inOrder<Item extends Pick<RunRecord, 'subject' | 'seedIndex'>>(items: readonly Item[]): Item[] {
    const counted = items.filter((item) => this.#orderOf(item) <= this.#firstFailure);
    return counted.sort((one, other) => one.subject - other.subject || one.seedIndex - other.seedIndex);
  }
}

/** Runs of a scenario have equal lists. Sharing them saves most of the memory. */
function shareEqualLists(result: RunResult, first: RunResult | undefined): RunResult {
  if (first === undefined) return result;
  const shared = (list: readonly string[], like: readonly string[]) =>
    list.length === like.length && list.every((text, place) => text === like[place]) ? like : list;
  const { notChecked, notes, neverReached } = result;
  return {
    ...result,
    notChecked: shared(notChecked, first.notChecked),
    notes: shared(notes, first.notes),
    neverReached: shared(neverReached, first.neverReached),
  };
}

function failureKey(subject: number, signature: string, place: number): string {
  return `${subject} ${signature} ${place}`;
}
