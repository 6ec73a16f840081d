/** The syntax of `guarantees.order`, in scenarios, options and logs. */
import { guaranteeValues, type OrderClaim } from '../../contract/index.ts';
import { keywordIssue, scalar } from './fields.ts';
import type { ReadResult } from './units.ts';

/** Reads `none`, one claim or a list of claims. */
function readOrder(value: unknown): ReadResult<readonly OrderClaim[]> {
  if (value === 'none') return { value: [] };
  const words = Array.isArray(value) ? guaranteeValues.order : ['none', ...guaranteeValues.order];
  const claims: OrderClaim[] = [];
  for (const word of [value].flat()) {
    const claim = guaranteeValues.order.find((each) => each === word);
    if (claim === undefined) return keywordIssue(word, words);
    claims.push(claim);
  }
  return { value: claims };
}

export const orderSchema = scalar(readOrder, {
  anyOf: [{ enum: ['none', ...guaranteeValues.order] }, { type: 'array', items: { enum: guaranteeValues.order } }],
});
