import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { processors } from '../../../src/programs/linux/processor/index.ts';
import { callTables } from '../../../src/programs/linux/subsystems.ts';

const [x64, arm64] = [processors.x64!, processors.arm64!];

/** arm64 has only their successors, such as `openat`. */
const oldCalls =
  `open creat stat lstat access rename mkdir rmdir link unlink symlink readlink chmod chown lchown mknod utime
  utimes futimesat pipe dup2 poll select epoll_create epoll_wait eventfd signalfd inotify_init fork vfork pause
  alarm time getpgrp arch_prctl`.split(/\s+/);

describe('the tables of system calls', () => {
  const handled = callTables.flatMap((table) => Object.keys(table));

  it('number each call that has a handler', () => {
    expect(handled.filter((name) => !x64.callNumbers.has(name))).toEqual([]);
    expect(handled.filter((name) => !arm64.callNumbers.has(name)).sort()).toEqual(oldCalls.sort());
  });

  it.for([
    ['/usr/include/x86_64-linux-gnu/asm/unistd_64.h', x64],
    ['/usr/include/asm-generic/unistd.h', arm64],
  ] as const)('agree with %s', ([header, { callNumbers }], { skip }) => {
    skip(!existsSync(header));
    // The other numbers are for 32 bits, or newer than the tables.
    const defined = [...readFileSync(header, 'utf8').matchAll(/^#define __NR(?:3264)?_(\w+)\s+(\d+)$/gm)]
      .map(([, name, number]) => [name!.replace(/^fstatat$/, 'newfstatat'), Number(number)] as const)
      .filter(
        ([name, number]) => number < 450 && !/_time64$|time64$|range2$|^arch_spec|^syscalls$|^u(ret)?probe$/.test(name),
      );
    expect(defined.length).toBeGreaterThan(300);
    expect(defined.filter(([name, number]) => callNumbers.get(name) !== number)).toEqual([]);
  });
});

it('only the index of processors imports the file of an architecture', () => {
  const files = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  const imports = files.flatMap((file) =>
    [...readFileSync(`src/${file}`, 'utf8').matchAll(/from '[^']*\/(x86-64|arm64)[\w-]*\.ts'/g)].flatMap(
      ([, architecture]) => (file.includes(`processor/${architecture}`) ? [] : `${file}: ${architecture}`),
    ),
  );
  expect(imports).toEqual(['arm64', 'x86-64'].map((name) => `programs/linux/processor/index.ts: ${name}`));
});

describe('the decoder of arm64', () => {
  const bytesOf = (word: number) => Buffer.from(Uint32Array.of(word).buffer);

  it.each([
    ['ldaxr x1, [x2]', 'atomic', 0xc85f_fc41],
    ['ldxrb w1, [x2]', 'atomic', 0x085f_7c41],
    ['ldaxp x1, x3, [x2]', 'atomic', 0xc87f_8c41],
    ['casal x1, x2, [x3]', 'atomic', 0xc8e1_fc62],
    ['caspal x0, x1, x2, x3, [x4]', 'atomic', 0x4860_fc82],
    ['swpal x1, x2, [x3]', 'atomic', 0xf8e1_8062],
    ['stadd x1, [x2]', 'atomic', 0xf821_005f],
    ['stlxr w4, x1, [x2]', 'other', 0xc804_fc41],
    ['ldar x1, [x2]', 'other', 0xc8df_fc41],
    ['ldapr x1, [x2]', 'other', 0xf8bf_c041],
    ['brk 1000', 'breakpoint', 0xd420_7d00],
    ['svc 0', 'systemCall', 0xd400_0001],
  ])('finds that %s is %s', (_, kind, word) => expect(arm64.instructionKind(bytesOf(word))).toBe(kind));

  /** x1 is 0x1000, w2 is -2, and sp is 0x8000. */
  const registers = Buffer.alloc(arm64.registers.size);
  for (const [register, value] of [
    [1, 0x1000],
    [2, 2 ** 32 - 2],
    [31, 0x8000],
  ] as const)
    registers.writeUInt32LE(value, 8 * register);

  it.each([
    ['ldr x0, [x1, 24]', 0xf940_0c20, 0x1018, 8],
    ['ldr q0, [sp, 32]', 0x3dc0_0be0, 0x8020, 16],
    ['ldurh w0, [x1, -3]', 0x785f_d020, 0xffd, 2],
    ['ldr w0, [x1], 8', 0xb840_8420, 0x1000, 4],
    ['ldr w0, [x1, 8]!', 0xb840_8c20, 0x1008, 4],
    ['ldr x0, [x1, w2, sxtw 3]', 0xf862_d820, 0xff0, 8],
    ['ldrb w0, [x1, w2, uxtw]', 0x3862_4820, 0x1_0000_0ffe, 1],
    ['ldp x0, x3, [sp, -16]!', 0xa9ff_0fe0, 0x7ff0, 16],
    ['ldp q0, q3, [x1], 64', 0xacc2_0c20, 0x1000, 32],
    ['ldpsw x0, x3, [x1, 8]', 0x6941_0c20, 0x1008, 8],
    ['ldr x0, .-8', 0x58ff_ffc0, 0x3f8, 16],
    ['ldapur w0, [x1, 4]', 0x9940_4020, 0x1004, 4],
    ['ldadd w0, w3, [x1]', 0xb820_0023, 0x1000, 4],
    ['ld4 {v0.4s-v3.4s}, [x1]', 0x4c40_0820, 0x1000, 64],
  ])('finds the operand of %s', (_, word, address, size) => {
    const [operand] = arm64.effectsOf(bytesOf(word), 0x400).operands;
    expect([operand!.addressIn(registers), operand!.size]).toEqual([address, size]);
  });
});
