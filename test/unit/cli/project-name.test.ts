import { join } from 'node:path';
import { expect, it } from 'vitest';
import { projectNameOf } from '../../../src/cli/project-name.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it.each([
  ['shop', 'acme'],
  ['shop/tutti', 'acme'],
  ['shop/node_modules/tutti/scenarios', 'acme'],
  ['chat/tutti/scenarios', 'chat'],
])('the scenarios in %s belong to %s', (folder, name) => {
  const root = temporaryFolder({ 'shop/package.json': '{"name":"acme"}', 'chat/package.json': '{' });
  expect(projectNameOf(join(root, folder))).toBe(name);
});
