import { expect, it } from 'vitest';
import type { Observer } from '../../../../src/contract/index.ts';
import { Diagnostics } from '../../../../src/programs/machine/diagnostics.ts';
import { SentTexts } from '../../../../src/programs/machine/sent-texts.ts';
import { UserAdapter } from '../../../../src/programs/machine/user-adapter.ts';

it("counts only the messages that are still in the list of a fresh client's page", () => {
  const diagnostics = new Diagnostics('client', () => false);
  const sentTexts = new SentTexts();
  const reader = new UserAdapter({ diagnostics, sentTexts, isFinalReader: true });
  const observer = { listed() {} } as unknown as Observer;
  reader.report({ type: 'listens', kind: 'tab' }, observer);
  for (const text of ['c1-1', 'c1-2']) {
    sentTexts.add(text);
    reader.report({ type: 'shows', room: 'general', texts: [text], pending: [], fromStart: false }, observer);
  }
  expect(diagnostics.deliveredIds.get('general')).toEqual(new Set(['c1-2']));
});
