/** The smoke tests crash a server after each kind of disk call of a message, in both guests. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { explainableRun } from '../../../src/search/load/explainable-run.ts';
import { planOf, testsMeant } from '../../../src/search/load/generated.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const serverWith = (save: string) => `const fs = require('fs');
  const texts = new Set(JSON.parse(fs.readFileSync('/data/texts', { encoding: 'utf8', flag: 'a+' }) || '[]'));
  const json = () => JSON.stringify([...texts]);
  require('http').createServer(async (request, response) => {
    const text = await require('stream/consumers').text(request).catch(() => '');
    if (text !== '') {
      texts.add(text);
      ${save}
    }
    response.end(json());
  }).listen(3000);`;

const rewrite = `fs.writeFileSync('/data/texts', json());`;
const writeNew = `fs.writeFileSync('/data/new', json());`;
const rename = `fs.renameSync('/data/new', '/data/texts');`;
const prefix = 'crashes-at-each-step/server/';

function smokeWith(save: string, guest = 'run: ./server.cjs') {
  const folder = temporaryFolder({
    'package.json': '{}',
    'server.cjs': serverWith(save),
    'client.mjs': readFileSync('test/support/fixtures/programs/polling-client.mjs', 'utf8'),
    'tutti.yaml': `programs:
  server: { ${guest}, restart: 100ms, files: { /data/: '' } }
  client: { run: ./client.mjs, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { size: 16B }
heal: { within: 15s }
chaos: [crashes]`,
  });
  const prepared = prepareScenario(join(folder, 'tutti.yaml'), {});
  const plan = planOf(prepared);
  const names = testsMeant(['smoke'], plan).filter((name) => name.startsWith(prefix));
  const caseAt = (steps: readonly string[]) =>
    plan.caseOf(
      steps.map((step) => prefix + step),
      '1',
    );
  return {
    steps: names.map((name) => name.slice(prefix.length)).sort(),
    verdictAt: (...steps: string[]) => explainableRun({ system: prepared, case: caseAt(steps) }).result.verdict,
  };
}

it('finds a rewrite in place, under a name that a log line does not change', () => {
  const { steps, verdictAt } = smokeWith(`fs.appendFileSync('/data/log', 'saving'); ${rewrite}`);
  expect(steps).toEqual(['truncated-1', 'wrote-1']);
  expect(verdictAt('truncated-1')).toBe('failed');
});

it('finds a removal before the rename, and blames no other step', () => {
  const { steps, verdictAt } = smokeWith(`${writeNew} fs.unlinkSync('/data/texts'); ${rename}`);
  expect(steps).toEqual(['created-1', 'removed-1', 'renamed-1', 'wrote-1']);
  expect(verdictAt('removed-1')).toBe('failed');
  expect(verdictAt('created-1', 'wrote-1', 'renamed-1')).toBe('passed');
});

it('finds a rewrite in place that follows the last delivery by a tenth of a second', () => {
  const afterBothPolls = `let polls = 0;
    request.socket.server.on('request', function count({ method }) {
      if (method !== 'GET' || ++polls < 2) return;
      this.off('request', count);
      setTimeout(() => { ${rewrite} }, 100);
    });`;
  const { steps, verdictAt } = smokeWith(`${writeNew} ${rename} ${afterBothPolls}`);
  expect(steps).toContain('truncated-1');
  expect(verdictAt('truncated-1')).toBe('failed');
});

describeLinux('under exec', ['node'], () => {
  it('finds a rewrite in place', () => {
    const { steps, verdictAt } = smokeWith(rewrite, 'exec: node server.cjs');
    expect(steps).toEqual(['truncated-1', 'wrote-1']);
    expect(verdictAt('truncated-1')).toBe('failed');
  });
});
