/** Two versions of a compose project, whose checkouts give their images the same tag. */
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { loadBase } from '../../../src/search/gate/load.ts';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { busyboxContext, imageTools, isolateImages } from '../../support/images.ts';

const scenario = 'compose: compose.yaml\nworkload: { broadcasts: 0 }\n';

function checkouts(services: string) {
  isolateImages();
  const files = { 'tutti.yaml': scenario, 'compose.yaml': `services: ${services}` };
  const base = busyboxContext('CMD ["echo", "old"]', files);
  const change = busyboxContext('CMD ["echo", "new"]', files);
  const sharedImages = () => {
    const prepared = prepareScenario(join(change, 'tutti.yaml'), {});
    const pair = { checkouts: { base, change }, file: join(base, 'tutti.yaml'), change: prepared };
    const ofBase = loadBase(pair).prepared.binaries();
    return [...prepared.binaries()].filter(([name, { id }]) => ofBase.get(name)?.id === id).map(([name]) => name);
  };
  return { base, change, sharedImages };
}

const build = (tag: string, folder: string) => execFileSync('buildah', ['build', '--quiet', '--tag', tag, folder]);
const hasPlugin = spawnSync('docker', ['compose', 'version']).status === 0;

describeLinux('two versions of a compose project', [...imageTools, ...(hasPlugin ? [] : ['docker-compose'])], () => {
  it('each get their own build, also for a service that only names its tag', () => {
    const { change, sharedImages } = checkouts('{ web: { build: ., image: shop }, job: { image: "shop:latest" } }');
    build('shop', change);
    expect(sharedImages()).toEqual([]);
  });

  it("share the images of registries, but need a second tag for the user's own build", () => {
    const { base, change, sharedImages } = checkouts('{ web: { image: "chat:1" }, db: { image: example.com/db } }');
    build('chat:1', change);
    execFileSync('buildah', ['tag', build('db', base).toString().trim(), 'example.com/db']);
    execFileSync('buildah', ['rmi', 'localhost/db']);
    expect(sharedImages).toThrow('with the tag chat:1-base');
    build('chat:1-base', base);
    expect(sharedImages()).toEqual(['the image of db']);
  });
});
