/** A process of the base. It answers one request, and then its parent ends it. */

import { FileError } from '../../base/files/file-error.ts';
import type { NoCount } from '../../judge/gate.ts';
import { InputError, type ScenarioError } from '../../scenario/errors.ts';
import type { RoundDamage } from '../failures/longer-runs.ts';
import type { FailureCount } from '../failures/trial.ts';
import { ignoreSandboxRejections } from '../load/rejections.ts';
import type { BaseResults } from '../report.ts';
import { type SearchRequest, searchBase } from './search.ts';
import { type LongerRunsRequest, measureOnBase, type TrialRequest, tryOnBase } from './trial.ts';

export type BaseRequest = SearchRequest | TrialRequest | LongerRunsRequest;

export type BaseReply =
  | { readonly kind: 'searched'; readonly search: readonly BaseResults[] }
  | { readonly kind: 'tried'; readonly count: FailureCount | NoCount }
  | { readonly kind: 'measured'; readonly damage: RoundDamage | NoCount }
  | { readonly kind: 'invalid'; readonly errors: readonly ScenarioError[] }
  | { readonly kind: 'bug'; readonly error: unknown };

/** `ran`: the search has finished another run. */
export type BaseMessage = BaseReply | 'ran';

const parentId = Number(process.argv[2]);

/** A trial blocks the event loop, so it misses the event `disconnect`. */
function exitIfOrphaned(): void {
  try {
    // Signal 0 only tests whether the process exists.
    process.kill(parentId, 0);
  } catch {
    process.exit();
  }
}

function send(message: BaseMessage): void {
  process.send?.(message);
}

async function answer(request: BaseRequest): Promise<BaseReply> {
  try {
    if (request.kind === 'trial') return { kind: 'tried', count: tryOnBase(request, exitIfOrphaned) };
    if (request.kind === 'longer-runs') return { kind: 'measured', damage: measureOnBase(request, exitIfOrphaned) };
    return { kind: 'searched', search: await searchBase(request, () => send('ran')) };
  } catch (thrown) {
    const error = thrown instanceof FileError ? InputError.of(thrown.path, thrown.description, thrown.remedy) : thrown;
    return error instanceof InputError ? { kind: 'invalid', errors: error.errors } : { kind: 'bug', error };
  }
}

ignoreSandboxRejections();
process.on('disconnect', () => process.exit());
process.on('message', async (request: BaseRequest) => send(await answer(request)));
