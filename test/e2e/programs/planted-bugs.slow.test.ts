/** The short part of `npm run bugs`. Each of these bugs needs another kind of run, and no package. */
import { expect, it } from 'vitest';
import { catalogue } from '../../bugs/catalogue.ts';
import { search } from '../../bugs/search.ts';

const names = ['dedupe-forgotten', 'no-fsync'];
const maxSeconds = 240;

const tuned = Object.values(catalogue.tuned).flat();

it.each(names)('the plan finds %s', async (name) => {
  const find = await search(tuned.find((each) => each.name === name)!, 1, maxSeconds);
  expect(find?.run.planned).toContainEqual(expect.any(String));
});
