/**
 * A case has the claims, but the protocol gives the checker the means to test them. A protocol that reports less, or
 * drops a property, hides a finding without fixing it. So a failure records these means.
 */
import type { Finding } from '../../judge/index.ts';
import type { RunDetails } from '../../run/index.ts';
import type { SystemUnderTest } from '../../simulator/index.ts';

/** Each name completes the sentence "the protocol no longer …". */
export function checksNeededBy(
  { key, check }: Pick<Finding, 'key' | 'check'>,
  { observes = [], properties = [], positions, quiescence }: SystemUnderTest,
  { readableDisks, hasStableCopies }: Pick<RunDetails, 'readableDisks' | 'hasStableCopies'>,
): readonly string[] {
  const customChecks = properties.flatMap(({ name, checks }) => Object.keys(checks).map((each) => `${name}/${each}`));
  const needsQuiescence = check === 'not-quiescent' && quiescence !== undefined;
  const checksDurability = key.name === 'not-durable' && (hasStableCopies || readableDisks.length > 0);
  return [
    ...observes.map((name) => `observes ${name}`),
    ...readableDisks.map((tier) => `has a disk reader for ${tier}`),
    ...(readableDisks.length > 0 && positions !== 'sparse' ? ['has consecutive positions'] : []),
    ...(checksDurability ? ['lets tutti check durability at each step'] : []),
    ...(customChecks.includes(key.name) ? [`has the check ${key.name}`] : []),
    ...(needsQuiescence ? ['claims to become quiescent'] : []),
  ];
}
