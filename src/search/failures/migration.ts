/**
 * Reads failure files of format 9 as files of the current format. The builds that wrote this format differ from each
 * other, so each step looks at the data. A file on disk changes only if a command such as `tutti keep` writes it again.
 */

import { join, relative } from 'node:path';
import { parseEnv } from 'node:util';
import { z } from 'zod';
import { withForwardSlashes } from '../../base/files/folders.ts';
import { realPathOf } from '../../base/files/project.ts';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import { type Case, isKeyOfRooms, roomsAndMembersOf } from '../../scenario/index.ts';
import { settingsIn } from '../load/credentials.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { hashOfPart, isOfSystem, keyOfSetting, partHashesOf } from '../load/system-parts.ts';
import type { Failure, RunSource, SavedRun } from './failure.ts';

const formerFormat = 9;
const raftChat = { formerName: 'rooms', name: 'raft-chat' };

/** The shipped scenarios that were renamed with their protocol, in `scenarios/protocols`. */
const renamedScenarios = [
  ['cluster/rooms.yaml', 'cluster/raft-chat.yaml'],
  ['large/room-100k.yaml', 'large/raft-100k.yaml'],
  ['large/room-1m.yaml', 'large/raft-1m.yaml'],
] as const;

/** A finding had an `explanation`, whose sentences are `notes` now. Its other fields only repeat what they say. */
const explainedFinding = z
  .looseObject({
    explanation: z.object({ headline: z.string().optional(), text: z.string(), fix: z.string().optional() }),
    notes: z.array(z.string()).default([]),
  })
  .transform(({ explanation: { headline, text, fix }, notes, ...finding }) => ({
    ...finding,
    notes: [headline, text, fix, ...notes].filter((note) => note !== undefined),
  }));

const explainedRun = z.looseObject({ finding: explainedFinding });
const explainedShrunkRun = z.looseObject({ found: explainedRun });

/** The step before the schema, which would drop former fields. Invalid data is returned as it is. */
export function withCurrentFields(data: { readonly format?: unknown }): unknown {
  if (data.format !== formerFormat) return data;
  const run = z.validate(explainedRun, data) ? explainedRun.parse(data) : data;
  return z.validate(explainedShrunkRun, run) ? explainedShrunkRun.parse(run) : run;
}

/** The step after the schema. The paths must be relative to the working folder. */
export function withCurrentNames<Run extends RunSource>(run: Run): Run {
  if (run.format !== formerFormat) return run;
  const { scenario, protocol, set, fingerprint } = run;
  // Without a fingerprint, the protocol was an object of the user's, which may have any name.
  const isRaftChat = protocol === raftChat.formerName && fingerprint !== '';
  const currentSetting = (setting: string) =>
    setting === `protocol=${raftChat.formerName}` ? `protocol=${raftChat.name}` : setting;
  return {
    ...run,
    ...(scenario !== undefined && { scenario: currentPathOf(scenario) }),
    ...(isRaftChat && { protocol: raftChat.name }),
    ...(set !== undefined && { set: set.map(currentSetting) }),
  };
}

function currentPathOf(scenario: string): string {
  const pathOf = (name: string) =>
    withForwardSlashes(relative('.', join(realPathOf(shippedPath('')), 'scenarios/protocols', name)));
  const renamed = renamedScenarios.find(([former]) => pathOf(former) === scenario);
  return renamed === undefined ? scenario : pathOf(renamed[1]);
}

/**
 * The step after the scenario is loaded, because a hash cannot be converted without its value. Returns the recorded
 * hashes. A part that is unchanged, but was hashed in a former notation, gets its current hash.
 */
export function recordedPartsOf({ format, parts }: RunSource, prepared: PreparedScenario): RunSource['parts'] {
  if (format !== formerFormat) return parts;
  const formerValues = {
    // Each room also had its place in the scenario file.
    'topology.rooms': prepared.scenario.statedTopology.rooms,
    ...(prepared.code.name === raftChat.name && { protocol: raftChat.formerName }),
  };
  // A program's hash leaves out its credentials, and `.env` was read in another way.
  const ofFormerEnv = partHashesOf(prepared, (text) => [...Object.entries(parseEnv(text)), ...settingsIn(text)]);
  const formerHashes = [
    ...Object.entries(ofFormerEnv),
    ...Object.entries(formerValues).map(([key, value]) => [key, hashOfPart(value)] as const),
  ];
  const unchanged = formerHashes.flatMap(([key, hash]) => (parts[key] === hash ? key : []));
  const current = Object.entries(partHashesOf(prepared)).filter(([key]) => unchanged.includes(key));
  return { ...parts, ...Object.fromEntries(current) };
}

/**
 * Whether the run takes `topology.rooms` or `topology.members` from the scenario. They were a part of the system, so an
 * early case has them only if they were drawn or shrunk. `setting` is a key, or a value of `--set`.
 */
export function isLeftToScenario(setting: string, { case: given }: Failure | SavedRun): boolean {
  const [section, key = ''] = keyOfSetting(setting).split('.');
  return section === 'topology' && isKeyOfRooms(key) && !(key in given.topology);
}

/** Completes an early case before it is saved in the current format, in which no scenario or `--set` changes its rooms. */
export function withRoomsInCase(failure: Failure, { scenario }: PreparedScenario): Failure {
  if (failure.format !== formerFormat) return failure;
  const { set, found, attack, ...others } = failure;
  const stated = roomsAndMembersOf(scenario.statedTopology);
  const completed = (given: Case): Case => ({ ...given, topology: { ...stated, ...given.topology } });
  const ofSystem = set?.filter(isOfSystem) ?? [];
  return {
    ...others,
    ...(ofSystem.length > 0 && { set: ofSystem }),
    case: completed(failure.case),
    ...(found && { found: { ...found, case: completed(found.case) } }),
    ...(attack && { attack: completed(attack) }),
  };
}
