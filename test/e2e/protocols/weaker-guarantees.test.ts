import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { findContradiction, guaranteeValues } from '../../../src/contract/guarantees.ts';

/** `to: one` is not weaker than atomic broadcast: it forbids a second receiver. */
const combinations = guaranteeValues.delivery
  .flatMap((delivery) => ([guaranteeValues.order, 'per-sender', 'none'] as const).map((order) => ({ delivery, order })))
  .flatMap((each) => (['members', 'connected'] as const).map((to) => ({ ...each, to })))
  .flatMap((each) => [true, false].map((persisted) => ({ ...each, persisted })))
  .filter((each) => findContradiction(each) === undefined);

it.each(combinations)('atomic broadcast also keeps %j', (guarantees) => {
  const set = [`guarantees=${JSON.stringify(guarantees)}`];
  const { verdict, findings } = simulate('scenarios/protocols/clients/reconnects.yaml', { set });
  expect({ verdict, findings }).toEqual({ verdict: 'passed', findings: [] });
});
