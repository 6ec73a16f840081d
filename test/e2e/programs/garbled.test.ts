/** The id of a garbled message is its first word, which may be empty or huge. */
import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { chatFile, outcomeOf } from '../../support/fixture-chat.ts';

it.each(['fragment', 'long-word'])('a %s that nobody sent is a finding with a timeline', (trait) => {
  const result = simulate(chatFile(trait));
  expect(outcomeOf(result)).toBe('unexpected');
  expect(result.timeline).not.toEqual([]);
});
