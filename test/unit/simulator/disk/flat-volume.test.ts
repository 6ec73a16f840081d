import { describe, expect, it } from 'vitest';
import { bytes, FakeDiskContext } from '../fake-disk-context.ts';

/** Each file is durable, and holds its own name. */
function diskWith(...names: string[]): FakeDiskContext {
  const world = new FakeDiskContext(new Map(names.map((name) => [name, bytes(name)])));
  world.told.length = 0;
  return world;
}

describe('a sync of the directory', () => {
  it('reports a replacing rename as two removals and one new file', () => {
    const world = diskWith('log', 'tmp');
    world.rename('tmp', 'log');
    world.syncDirectory();
    expect(world.told).toEqual(['log removed', 'tmp removed', 'log 0..3 tmp', 'synced']);
  });

  it('reports nothing about a file that came and went, or has its old name back', () => {
    const world = diskWith('a');
    world.write('b', 0, 'b');
    world.remove('b');
    world.rename('a', 'c');
    world.rename('c', 'a');
    world.rename('a', 'a');
    world.syncDirectory();
    expect([world.told, world.files()]).toEqual([[], { a: 'a' }]);
  });

  it('does nothing if it completes after a later one', () => {
    const world = diskWith();
    world.write('a', 0, 'a');
    world.decided.set('syncDirectory s1 directory #1 latency', 5_000);
    world.port.syncDirectory(() => {});
    world.port.remove('a', () => world.port.syncDirectory(() => {}));
    world.run();
    expect(world.told).toEqual([]);
  });

  it('gives each file its new name when names swap', () => {
    const world = diskWith('a', 'b');
    world.rename('a', 'c');
    world.rename('b', 'a');
    world.rename('c', 'b');
    world.syncDirectory();
    world.write('a', 1, 'x');
    world.sync('a');
    expect(world.durableFiles()).toEqual({ a: 'bx', b: 'a' });
  });
});

it('a power loss keeps the changes of names up to some point', () => {
  const world = diskWith('a');
  world.remove('a');
  world.write('b', 0, 'b');
  world.write('c', 0, 'c');
  world.decided.set('write s1 b #1 name kept', 0);
  world.losePower();
  expect([world.files(), world.counters.get('lost-directory-entry')]).toEqual([{}, 2]);
});
