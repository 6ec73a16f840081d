/** A search with a base fails a change only for its own bugs. The base has one: it does not retransmit lost packets. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { explore } from '../../src/api/index.ts';
import { protocolTemplate } from '../../src/cli/commands/init.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

function project(code: string): string {
  return temporaryFolder({ 'room.ts': code, 'tutti.yaml': 'name: room\nprotocol: ./room.ts\nnetwork: { loss: 5% }\n' });
}

const gate = (code: string) =>
  explore(join(project(code), 'tutti.yaml'), { seeds: 3, base: project(protocolTemplate) });

it('passes a change with an existing bug', async () => {
  const { verdict, findings } = await gate(`${protocolTemplate}\n// A comment.`);
  expect(findings[0]).toMatchObject({ waiver: { by: 'base' }, comparison: { result: 'existing' } });
  expect(verdict).toBe('passed');
});

it('fails a change that delivers each message twice', async () => {
  const { verdict, findings } = await gate(protocolTemplate.replace(/host\.observe\.delivered\(.*\);/, '{ $& $& }'));
  expect(findings.find(({ kind }) => kind === 'duplicated')).toMatchObject({ comparison: { result: 'new' } });
  expect(verdict).toBe('failed');
});
