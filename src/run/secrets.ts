/**
 * Masks secrets in all data that leaves a run, so that they never reach a report, a worker or a file. The programs, the
 * digest and the judge see the real data. Masking the trace of every run would be too expensive, so a trace carries its
 * `secrets`, and `explain/trace/masked-trace.ts` masks it when it is read.
 */

import { lazySecrets, masked, type Secrets, tokensInHeaders } from '../base/secrets.ts';
import type { SystemUnderTest, TraceEntry } from '../simulator/index.ts';
import type { RunResult } from './result.ts';
import { SetupError } from './setup/layout.ts';
import type { TraceRecorder } from './trace.ts';

const maxHeadBytes = 16_384;
/**
 * The maximum number of login tokens to mask wherever they occur, because each one slows down masking. Further tokens
 * are masked only after their names.
 */
const maxTokens = 100;

/**
 * Collects the secrets lazily. The returned object has the values that the run has seen by the time it is first used.
 */
export function secretsOf(
  { findCredentials }: SystemUnderTest,
  filesRead: ReadonlySet<string>,
  recorder: TraceRecorder | undefined,
): Secrets | undefined {
  if (findCredentials === undefined) return undefined;
  return lazySecrets(
    () => [...findCredentials(filesRead), ...tokensIn(recorder?.entries ?? [])],
    () => messageIdsIn(recorder?.entries ?? []),
  );
}

function messageIdsIn(entries: readonly TraceEntry[]): readonly string[] {
  return entries.flatMap(({ what, detail }) =>
    what === 'operation' && detail.kind === 'broadcast' ? detail.message.id : [],
  );
}

function tokensIn(entries: readonly TraceEntry[]): ReadonlySet<string> {
  const tokens = new Set<string>();
  for (const { what, name, detail } of entries) {
    if (what !== 'socket' || name !== 'write' || tokens.size >= maxTokens) continue;
    const { buffer, byteOffset, length } = detail.bytes;
    const head = Buffer.from(buffer, byteOffset, Math.min(length, maxHeadBytes));
    if (head.includes('HTTP/1.')) for (const token of tokensInHeaders(head.toString('latin1'))) tokens.add(token);
  }
  return tokens;
}

/** Masks the fields of a result that may quote a program's output. */
export function maskedResult(secrets: Secrets | undefined, result: RunResult): RunResult {
  const { findings, questions, stuck, limit, unchecked, warnings, crashes, uncheckedEntries } = result;
  const texts = { findings, questions, stuck, limit, unchecked, warnings, crashes };
  return { ...result, ...masked(secrets, { ...texts, ...(uncheckedEntries && { uncheckedEntries }) }) };
}

export function maskingErrors<Value>(secrets: Secrets | undefined, action: () => Value): Value {
  try {
    return action();
  } catch (error) {
    if (error instanceof SetupError)
      Object.assign(error, masked(secrets, { message: error.message, stack: error.stack }));
    throw error;
  }
}
