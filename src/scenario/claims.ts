/** The claims that `tutti check --set` takes: the keys of a scenario that also apply to a recorded log. */

import type { Deadlines, StatedGuarantees } from '../contract/index.ts';
import { statesDeliveryLimit } from './deadlines.ts';
import { InputError } from './errors.ts';
import { checkGuarantees } from './guarantees.ts';
import { applyOverrides } from './overrides.ts';
import { sections } from './schema.ts';
import { describeIssues } from './schema-errors.ts';
import { readSource, SourceDocument, toPlainData } from './source.ts';
import { sourceOf } from './stated.ts';
import { mapping } from './values/fields.ts';

/** A value that no `--set` states is undefined, so that the log's own `options` line can provide it. */
export interface Claims {
  readonly guarantees: StatedGuarantees;
  readonly deliveryUs: number | undefined;
  readonly percentiles: Deadlines['percentiles'];
  readonly healWithinUs: number | undefined;
  readonly rejectedPpm: number;
}

const claimsSchema = mapping({
  guarantees: sections.guarantees,
  deadlines: sections.deadlines,
  heal: sections.heal,
  workload: sections.workload,
});

const claimKey = /^(guarantees(\.\w+)?|deadlines\.delivery(\.[\w.]+)?|heal\.within|workload\.rejected)(=|$)/;

/** @throws InputError for another key, a wrong value, or guarantees that contradict each other. */
export function parseClaims(settings: readonly string[]): Claims {
  const other = settings.find((setting) => !claimKey.test(setting));
  if (other !== undefined) {
    const remedy = 'the keys are guarantees.KEY, deadlines.delivery, heal.within and workload.rejected';
    throw InputError.of(`--set ${other.replace(/=.*/s, '')}`, 'this key does not apply to a log', remedy);
  }
  const document = readSource('{}', '--set');
  if (!(document instanceof SourceDocument)) throw new InputError(document);
  const overrideErrors = applyOverrides(document, settings);
  if (overrideErrors.length > 0) throw new InputError(overrideErrors);
  const plain = toPlainData(document);
  if (!('data' in plain)) throw new InputError(plain);
  const source = sourceOf(plain.data, '--set', document);
  const parsed = claimsSchema.safeParse(plain.data);
  if (!parsed.success) throw new InputError(describeIssues(parsed.error, source));
  const { guarantees, deadlines, heal, workload } = parsed.data;
  const contradictions = checkGuarantees(guarantees, undefined, source);
  if (contradictions.length > 0) throw new InputError(contradictions);
  return {
    guarantees,
    deliveryUs: statesDeliveryLimit(source) ? deadlines.deliveryUs : undefined,
    percentiles: deadlines.percentiles,
    healWithinUs: source.has(['heal']) ? heal.withinUs : undefined,
    rejectedPpm: workload.rejectedPpm,
  };
}
