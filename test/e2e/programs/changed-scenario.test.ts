import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { replayFailure } from '../../../src/cli/commands/replay.ts';
import { failureText } from '../../../src/failures/file-text.ts';
import { type PreparedScenario, prepare } from '../../../src/harness/prepare.ts';
import { failureOfSeed } from '../../support/failures.ts';
import { fakeTerminal } from '../../support/fake-terminal.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const text = `name: feed
programs:
  server: { run: ./server.js, env: { MODE: broken } }
  client: { run: ./client.js, role: client }
`;

it('says that a replay ignores changes to the scenario file, and how to test them', async () => {
  const folder = temporaryFolder({
    'server.js': "if (process.env.MODE === 'broken') throw new Error('broken');",
    'client.js': '',
    'my.yaml': text,
    'other.yaml': text.replace('feed', 'other').replace('broken', 'other'),
    'compose.yaml': 'services: {}',
  });
  const [file, failureFile] = [join(folder, 'my.yaml'), join(folder, 'failure.json')];
  const prepared = prepare({ file, text: readFileSync(file, 'utf8') }) as PreparedScenario;
  writeFileSync(failureFile, failureText(failureOfSeed(prepared, '7')!));
  const replayWith = async (scenario: string, json = false) => {
    writeFileSync(file, scenario);
    const { terminal, printed } = fakeTerminal();
    await replayFailure(failureFile, { json }, terminal);
    return printed.join('\n');
  };
  expect(await replayWith(`# A comment.\n${text}`)).not.toContain('.yaml');
  const fixed = text.replace('broken', 'fixed');
  expect(await replayWith(fixed)).toMatch(
    /my\.yaml now differs in `programs`, but .*\n +to test the changed scenario, .*: npx tutti keep \S+failure\.json\n/,
  );
  const { changedScenario } = JSON.parse(await replayWith(`${fixed}guarantees: { order: none }`, true));
  expect(changedScenario.sections).toEqual(['programs', 'guarantees']);
});
