/** Each test plants a bug in the simulator, and expects the assertion that guards against it. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Ext4Journal } from '../../../src/programs/machine/files/ext4.ts';
import { SimDisk } from '../../../src/simulator/disk/disk.ts';
import { FileContent } from '../../../src/simulator/disk/file-content.ts';
import { TimingWheel } from '../../../src/simulator/engine/event-queue.ts';
import { SimNode } from '../../../src/simulator/nodes/node.ts';
import { ServiceQueues } from '../../../src/simulator/nodes/service-queues.ts';
import { ProcessTimers } from '../../../src/simulator/nodes/timers.ts';
import { TestFileSystem } from '../../support/test-file-system.ts';
import { type Boot, testSimulator } from '../../support/test-simulator.ts';
import { bytes, losing, named } from './fake-disk-context.ts';

/** Restores the method after the test. */
function plant(spy: { mockRestore(): void }): void {
  onTestFinished(() => spy.mockRestore());
}

describe('a process that does not run', () => {
  const busy: Boot = (host) => {
    host.setTimer('tick', 100, () => undefined);
    host.disk.write('log', 0, bytes('a'), () => undefined);
    return { receive: () => undefined };
  };

  function run(...verbs: readonly ('crash' | 'restart' | 'pause')[]) {
    const { simulator } = testSimulator([busy]);
    for (const verb of verbs) simulator.schedule(1, () => simulator.nodeControl[verb](1));
    return simulator.run();
  }

  it.each([[['crash']], [['crash', 'restart']]] as const)('gets no timer after %s', (verbs) => {
    expect(run(...verbs)).toBe('idle');
    plant(vi.spyOn(ProcessTimers.prototype, 'clearAll').mockReturnValue());
    expect(() => run(...verbs)).toThrow('a dead process gets no timer');
  });

  it('gets no disk completion', () => {
    plant(vi.spyOn(SimDisk.prototype, 'crash').mockReturnValue());
    plant(vi.spyOn(SimNode.prototype, 'awaitsDisk').mockReturnValue(true));
    expect(() => run('crash', 'restart')).toThrow('a dead process gets no disk completion');
  });

  it('gets no event while it is paused', () => {
    plant(vi.spyOn(ServiceQueues.prototype, 'stop').mockReturnValue());
    expect(() => run('pause')).toThrow('a paused process gets no event');
  });
});

it('time only advances', () => {
  const wheel = new TimingWheel();
  wheel.push(5, 0, 0);
  wheel.nowUs = 6;
  expect(() => wheel.pop()).toThrow('time only advances');
});

describe('a power loss', () => {
  /** The sync writes each sector as zeros. */
  function plantEmptySync(): void {
    const { snapshot } = FileContent.prototype;
    const emptied = function (this: FileContent) {
      const { sectors, ...rest } = snapshot.call(this);
      return { ...rest, sectors: sectors.map((each) => ({ ...each, bytes: each.bytes.map(() => 0) })) };
    };
    plant(vi.spyOn(FileContent.prototype, 'snapshot').mockImplementation(emptied));
  }

  function syncedFiles(): TestFileSystem {
    const files = new TestFileSystem({ '/d/a': '' });
    files.write(files.open('/d/a'), 'synced');
    files.sync('/d/a');
    return files;
  }

  it('keeps the synced bytes of a protocol', () => {
    plantEmptySync();
    const file = new FileContent(4, bytes(''));
    file.write(0, bytes('synced'), named('w1'));
    file.makeDurable(file.snapshot());
    expect(() => file.losePower(losing())).toThrow('a synced byte survives a power loss');
  });

  it.each(['ext4', 'posix'] as const)('keeps the synced bytes of a program on %s', (model) => {
    plantEmptySync();
    expect(() => syncedFiles().losePower(model)).toThrow('a synced byte survives a power loss');
  });

  it('keeps the synced size on ext4', () => {
    const recover = () => ({ size: 1, isKept: () => undefined });
    plant(vi.spyOn(Ext4Journal.prototype, 'losePower').mockImplementation((loss) => ({ loss, recover })));
    expect(() => syncedFiles().losePower('ext4')).toThrow('a synced size survives a power loss');
  });
});
