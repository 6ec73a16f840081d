/** Every YAML block of the documentation is valid: a scenario or a part of one, a server's configuration, or plain YAML. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { readConfig } from '../../../src/cluster/config.ts';
import { knownNamesOf } from '../../../src/run/index.ts';
import type { ComposeRequest } from '../../../src/scenario/compose/merge.ts';
import { parseProject } from '../../../src/scenario/compose/project.ts';
import { translate } from '../../../src/scenario/compose/translate.ts';
import { parseScenario } from '../../../src/scenario/index.ts';
import { registry } from '../../../src/search/load/built-in-protocols.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const manuals = ['src', 'scenarios']
  .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)))
  .filter((file) => file.endsWith('.md'));

const blocks = ['README.md', ...manuals].flatMap((file) => {
  const text = readFileSync(file, 'utf8');
  return Array.from(text.matchAll(/```ya?ml\n(.*?)```/gs), ({ 1: block = '', index }) => ({
    place: `${file}:${text.slice(0, index).split('\n').length}`,
    block,
  }));
});

/** A part of a scenario may name these programs. */
const programs = {
  server: { run: './server.js', count: 2 },
  db: { run: './db.js' },
  client: { run: './client.js', role: 'client', count: 3 },
};

/** A compose file has these services. */
function readCompose({ counts }: ComposeRequest) {
  const services = {
    db: { image: 'redis', command: ['redis-server', '--requirepass', 'hunter2'] },
    adminer: { image: 'adminer', command: null },
  };
  return translate('compose.yaml', {
    project: parseProject(JSON.stringify({ services })),
    placeOf: (path) => ({ path, isInProject: true, kind: 'file' }),
    textOf: () => undefined,
    counts,
    envFiles: [],
    unsetVariables: [],
  });
}

function scenarioErrors(block: string): readonly string[] {
  const data = parse(block);
  const whole = 'protocol' in data || 'programs' in data ? block : `${block}\nprograms: ${JSON.stringify(programs)}`;
  const options = { allowUnknownProtocol: data.protocol?.startsWith('./'), readCompose };
  const parsed = parseScenario(whole, 'block.yaml', knownNamesOf(registry.values()), options);
  return 'errors' in parsed ? parsed.errors.map(({ message }) => message) : [];
}

it.each(blocks)('the block at $place parses', ({ block }) => {
  const data = parse(block);
  const isForOtherTool = 'jobs' in data || 'services' in data;
  if ('cluster' in data) {
    const filled = block.replaceAll('REPLACE', 'a1'.repeat(16));
    expect(readConfig(join(temporaryFolder({ 'cluster.yaml': filled }), 'cluster.yaml')).cluster).toBe(data.cluster);
  } else if (!isForOtherTool) expect(scenarioErrors(block)).toEqual([]);
});

it('finds the blocks, and would notice a wrong one', () => {
  expect(blocks.length).toBeGreaterThan(8);
  expect(scenarioErrors('operations: [{ at: 2s, node: server1, command: SIGTERM }]')).not.toEqual([]);
});
