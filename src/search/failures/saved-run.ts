/**
 * The file that `tutti play` saves: a scenario, a schedule and their digest. It has no finding, because its run may
 * pass. The command line runs it as it runs a seed, and writes a failure file if it fails.
 */
import { z } from 'zod';
import { InputError } from '../../scenario/errors.ts';
import type { Schedule } from '../../simulator/random/index.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { prepareFailure, type RunFile } from './file.ts';
import { failureSchema } from './file-schema.ts';
import { isFailureText, schemaError } from './file-text.ts';
import { type ScheduleJson, scheduleFromJson } from './schedule-json.ts';

const savedRunSchema = failureSchema
  .pick({ format: true, toolVersion: true, scenario: true, fingerprint: true, schedule: true, digest: true })
  .extend({
    savedBy: z.literal('tutti play'),
    protocol: z.string().exactOptional(),
    mutant: z.string().exactOptional(),
  });

export type SavedRun = z.infer<typeof savedRunSchema>;

export interface OpenedSavedRun extends RunFile {
  readonly failure: SavedRun;
  readonly prepared: PreparedScenario;
  readonly schedule: Schedule;
}

/** Returns undefined if the text is not a saved run. @throws InputError */
export function openSavedRun(
  text: string,
  file: string,
  { protocol, set }: { readonly protocol?: string | undefined; readonly set?: readonly string[] },
): OpenedSavedRun | undefined {
  const data: object = isFailureText(text) ? JSON.parse(text) : {};
  if (!('savedBy' in data)) return undefined;
  const parsed = savedRunSchema.safeParse(data);
  if (!parsed.success) throw new InputError([schemaError(parsed.error.issues, text, file)]);
  const runFile = { file, text, failure: parsed.data };
  const prepared = prepareFailure(runFile, protocol, set);
  if ('errors' in prepared) throw new InputError(prepared.errors);
  return { ...runFile, prepared, schedule: readSchedule(parsed.data.schedule, file) };
}

function readSchedule(json: ScheduleJson, file: string): Schedule {
  try {
    return scheduleFromJson(json);
  } catch (error) {
    throw InputError.of(file, `invalid message in the schedule: ${(error as Error).message}`);
  }
}

/** @throws InputError if the code is unchanged but the run differs from the one saved in the browser. */
export function requireSavedDigest(
  { file, failure: saved, prepared }: OpenedSavedRun,
  digest: string,
  toolVersion: string,
): void {
  const isSameCode = saved.fingerprint === prepared.fingerprint && saved.toolVersion === toolVersion;
  if (!isSameCode || (saved.digest ?? digest) === digest) return;
  throw InputError.of(
    file,
    `the saved run has the digest ${saved.digest}, but its replay has ${digest}, although the code has not changed`,
    'if you have edited the file, remove its digest. If not, the protocol behaves differently in the browser than in Node',
  );
}
