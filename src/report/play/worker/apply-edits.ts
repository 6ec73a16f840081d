/**
 * Turns the user's edits into ordinary entries of the scenario and the schedule. `../README.md` explains why an edit
 * does not change earlier events.
 */

import { defined } from '../../../base/assert.ts';
import { itemAt } from '../../../base/lists.ts';
import type { Protocol } from '../../../contract/index.ts';
import { knownNamesOf } from '../../../run/index.ts';
import { ruleIdsOf } from '../../../run/nemesis/nemesis.ts';
import { completeAction } from '../../../scenario/faults/action.ts';
import { printFault } from '../../../scenario/faults/print.ts';
import { parseScenario, type Scenario } from '../../../scenario/index.ts';
import type { StatedModel } from '../../../scenario/model.ts';
import { cuts } from '../../../scenario/values/targets.ts';
import type { SavedRun } from '../../../search/failures/saved-run.ts';
import type { ScheduleJson } from '../../../search/failures/schedule-json.ts';
import { faultName, idOf, isOfFault, type Override, type ScheduledFault } from '../../../simulator/random/index.ts';
import { formatTime } from '../../pictures/diagram-data.ts';
import type { Edit } from '../actions.ts';
import type { FaultSwitch } from '../scene.ts';

type FaultEdit = Extract<Edit, { nodes: unknown }>;

export interface EditedRun {
  /**
   * The run with the user's edits applied. It has no digest (the hash of its events), because it has not been executed
   * yet.
   */
  readonly saved: SavedRun;
  readonly scenario: Scenario;
  readonly switches: readonly FaultSwitch[];
}

/**
 * Applies the user's edits to the saved run `base`. `others` are further protocols whose names the scenario may use.
 * @throws Error if the edits are invalid for the run.
 */
export function applyEdits(
  base: SavedRun,
  edits: readonly Edit[],
  protocol: Protocol,
  others: Iterable<Protocol>,
): EditedRun {
  const healUs = defined(base.schedule.healAtUs, 'the time of the heal');
  if (edits.some((edit) => 'atUs' in edit && edit.atUs >= healUs))
    throw new Error(`Actions must happen before ${formatTime(healUs)}, when all faults end`);
  const faultEdits = edits.filter((edit) => 'nodes' in edit);
  const data = edits.length === 0 ? base.scenario : withRules(base.scenario, faultEdits, protocol, healUs);
  const names = knownNamesOf([...others, protocol]);
  const parsed = parseScenario({ data }, 'scenario', names, { protocol: protocol.name });
  if ('errors' in parsed) throw new Error(`An action does not fit the scenario: ${itemAt(parsed.errors, 0).message}`);

  const { scenario } = parsed;
  const newRules = ruleIdsOf(scenario.faults).slice(scenario.faults.length - faultEdits.length);
  const newFaults = faultEdits.map(({ atUs, after }, index) => ({
    fault: { ...itemAt(newRules, index), nth: 1 },
    when: after === undefined ? { atUs } : { after, delayUs: 0 },
  }));
  const faults = [...(base.schedule.faults ?? []), ...newFaults];
  const decided = [...base.schedule.overrides, ...edits.filter((edit) => edit.kind === 'decide')];
  const overrides = [...new Map(decided.map(({ decision, value }) => [idOf(decision), { decision, value }])).values()];
  const positions = new Map<string, boolean>();
  for (const edit of edits) {
    if (edit.kind === 'switch') positions.set(edit.id, edit.isOn);
    if (edit.kind === 'decide') positions.set(idOf(edit.decision), true);
  }
  const isOn = (id: string) => positions.get(id) ?? true;
  const schedule = {
    ...base.schedule,
    overrides: overrides.filter(({ decision }) => isOn(idOf(decision))),
    operations: withMessages(base.schedule.operations, edits),
    faults: faults.filter(({ fault }) => isOn(faultName(fault))),
  };
  const switches = [...faults.map((fault) => describeFault(fault, overrides)), ...overrides.flatMap(describeOverride)];
  return {
    saved: { ...base, digest: undefined, scenario: data, schedule },
    scenario,
    switches: switches.map((each) => ({ ...each, isOn: isOn(each.id) })),
  };
}

/**
 * Adds the user's faults to the scenario. Drops `expect`, `sometimes` and `at-least`, which describe the unedited run.
 */
function withRules(data: SavedRun['scenario'], edits: readonly FaultEdit[], protocol: Protocol, healUs: number) {
  const { expect, sometimes, 'at-least': atLeast, ...kept } = data;
  const { model, faults = [] } = data as { readonly model?: StatedModel; readonly faults?: readonly object[] };
  const failures = model?.failures ?? protocol.model?.failures ?? 'crash-recovery';
  const rules = edits.map(({ kind, nodes, atUs }) => {
    const forUs = kind === 'partition' || failures === 'crash-recovery' ? healUs - atUs : Number.POSITIVE_INFINITY;
    const fault = kind === 'partition' ? { verb: kind, cut: cuts.isolate(nodes) } : { verb: kind, target: nodes };
    // The rule is printed for the parser to validate, because the edit comes from a URL.
    return printFault({ ...completeAction({ ...fault, forUs }), timing: { kind: 'at', atUs }, atLeast: undefined });
  });
  const needsCrashes = failures === 'none' && edits.some(({ kind }) => kind !== 'partition');
  return {
    ...kept,
    ...(needsCrashes && { model: { ...model, failures: 'crash-stop' } }),
    faults: [...faults, ...rules].map((rule) => ({ ...rule, 'at-least': 0 })),
  };
}

/**
 * Adds the user's messages. Their ids are numbered in the order of the actions, not by time, so that a message inserted
 * at an earlier time does not change the ids of others.
 */
function withMessages(planned: ScheduleJson['operations'] = [], edits: readonly Edit[]) {
  const operations = [...planned];
  const isUsed = (id: string) =>
    operations.some(({ operation }) => 'messageId' in operation && operation.messageId === id);
  for (const { atUs, node, room, text } of edits.filter((edit) => edit.kind === 'send')) {
    let nth = 1;
    while (isUsed(`${node}-u${nth}`)) nth++;
    operations.push({ atUs, node, operation: { kind: 'broadcast', room, messageId: `${node}-u${nth}`, body: text } });
  }
  return operations.sort((one, other) => one.atUs - other.atUs);
}

function describeFault({ fault, when }: ScheduledFault, overrides: readonly Override[]) {
  const time = 'atUs' in when ? `at ${formatTime(when.atUs)}` : `after ${when.after}`;
  const id = faultName(fault);
  const decisions = overrides.flatMap(({ decision }) =>
    isOfFault(decision) && faultName(decision.fault) === id ? decision : [],
  );
  const nodesOf = (side: string) => decisions.flatMap(({ what, part }) => (what === side ? part : [])).join('+');
  // Name the nodes that the adversary chose: `chosen-to-chosen` becomes `r1-to-r2+r3`.
  const target = fault.target
    .replace(/-(to|and)-chosen$/, `-$1-${nodesOf('other')}`)
    .replace(/\bchosen\b/, nodesOf('target'));
  return { id, label: `${fault.verb} ${target} ${time}` };
}

function describeOverride({ decision }: Override) {
  const id = idOf(decision);
  return ['packet', 'disk', 'in-flight', 'detection', 'clock'].includes(decision.about) ? { id, label: id } : [];
}
