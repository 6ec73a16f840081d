/** Common servers, started as in a real deployment. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { run } from '../../../src/run/index.ts';
import { caseOfSeed } from '../../../src/search/load/generated.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { describeLinux } from '../linux/compare.ts';
import { folderOf, servers, whyNotInstalled } from './catalogue.ts';

/** Also counts the messages that were first delivered before the first restart, and after the last one. */
function runScenario(folder: string) {
  const prepared = prepareScenario(join(folder, 'tutti.yaml'), {});
  const delivered = new Set<string>();
  const countsAtCrashes: number[] = [];
  const record = (entry: TraceEntry) => {
    if (entry.what === 'crash' || entry.what === 'power-loss') countsAtCrashes.push(delivered.size);
    if (entry.what === 'observe' && entry.name === 'delivered') delivered.add(entry.detail[2].id);
  };
  const result = run({ system: prepared, case: caseOfSeed(prepared, prepared.scenario.seed), tracer: { record } });
  return { ...result, before: countsAtCrashes[0] ?? 0, after: delivered.size - (countsAtCrashes.at(-1) ?? 0) };
}

for (const server of servers) {
  const reason = whyNotInstalled(server.name);
  if (reason !== undefined && !server.isInstalledByCi) {
    it.skip(`${server.name}: ${reason}`, () => {});
    continue;
  }
  describeLinux(server.name, [() => reason], () => {
    it('delivers messages, survives a restart, and repeats its digest', { timeout: 3_600_000 }, () => {
      const folder = folderOf(server);
      const { verdict, questions, findings, crashes, before, after, persistence, digest } = runScenario(folder);
      expect({ verdict, questions, findings, crashes }).toEqual({
        verdict: 'passed',
        questions: [],
        findings: [],
        crashes: [],
      });
      expect(before, 'messages before the restart').toBeGreaterThan(0);
      expect(after, 'messages after the restart').toBeGreaterThan(0);
      expect(['tested', 'not-claimed']).toContain(persistence);
      expect(runScenario(folder).digest).toBe(digest);
    });

    if (server.name === 'ejabberd')
      it('gets no private file of the real machine', () => {
        const exec =
          'true || ejabberdctl; cd /etc/ejabberd; cmp ejabberd.yml /usr/share/ejabberd/ejabberd.yml.example; ls';
        const { lines } = runAlone(temporaryFolder({ 'package.json': '{}' }), '', { key: 'exec', program: { exec } });
        expect(lines).toEqual(['ejabberd.yml', 'ejabberdctl.cfg', 'inetrc', 'modules.d']);
      });
  });
}
