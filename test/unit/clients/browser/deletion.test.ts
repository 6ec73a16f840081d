import { expect, it } from 'vitest';
import type { Observer } from '../../../../src/contract/index.ts';
import { Diagnostics } from '../../../../src/programs/machine/diagnostics.ts';
import { SentTexts } from '../../../../src/programs/machine/sent-texts.ts';
import { UserAdapter } from '../../../../src/programs/machine/user-adapter.ts';

it('gives only a page the versions of the message to delete', () => {
  const diagnostics = new Diagnostics('client', () => false);
  const sentTexts = new SentTexts();
  const user = new UserAdapter({ diagnostics, sentTexts, isFinalReader: false });
  const observer = {} as Observer;
  const versions = ['c1-1 dolce', 'c1-1 c1-edit-1'];
  for (const text of versions) sentTexts.add(text);
  const deletion = { kind: 'delete', room: 'general', request: 'c1-delete-1', messageId: 'c1-1' } as const;
  expect(user.request(deletion, observer)).not.toHaveProperty('versions');
  user.report({ type: 'listens', kind: 'tab' }, observer);
  expect(user.request(deletion, observer)).toMatchObject({ versions });
});
