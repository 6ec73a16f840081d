/**
 * Mutations break a valid history in one place. Each names the property that should find it. A mutation returns
 * undefined if the history has nothing that it could break. Some results are valid by luck: the oracle decides.
 */

import type { Choices } from './choices.ts';
import type { History } from './facts.ts';
import { answerMutations } from './mutations-answer.ts';
import { deliveryMutations } from './mutations-delivery.ts';
import { logMutations } from './mutations-log.ts';
import { membershipMutations } from './mutations-membership.ts';

export interface Mutation {
  readonly name: string;
  /** The property that should find the mutation. */
  readonly breaks: string;
  apply(history: History, choices: Choices): History | undefined;
}

export const mutations: readonly Mutation[] = [
  ...deliveryMutations,
  ...logMutations,
  ...membershipMutations,
  ...answerMutations,
];
