/**
 * Pseudoterminals, as in pty(7) and ioctl_tty(2). All opens of a slave share one open file description. Left out: packet
 * mode, and the signals that stop a background process when it uses its terminal.
 */
import { defined } from '../../../base/assert.ts';
import { O_RDWR, OpenDescription, POLLERR, POLLHUP, POLLIN, POLLOUT } from '../descriptors/description.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import type { Kernel, LinuxProcess, Subsystem } from '../kernel/kernel.ts';
import { encode, i32, u64 } from '../kernel/struct.ts';
import { ProcessTree } from '../processes/process-tree.ts';
import { SI_KERNEL, SIGCONT, SIGHUP, SIGWINCH, siginfo } from '../signals/signal.ts';
import { signalsOf } from '../signals/signals.ts';
import { LineDiscipline, termios } from './line-discipline.ts';

export const O_NOCTTY = 0o400;
const TCGETS = 0x5401;
const TCSETS = 0x5402;
const TCSETSW = 0x5403;
const TCSETSF = 0x5404;
const TCSBRK = 0x5409;
const TCFLSH = 0x540b;
const TIOCSCTTY = 0x540e;
const TIOCGPGRP = 0x540f;
const TIOCSPGRP = 0x5410;
const TIOCGWINSZ = 0x5413;
const TIOCSWINSZ = 0x5414;
const TIOCGPTN = 0x80045430;
const TIOCSPTLCK = 0x40045431;
const TIOCGPTPEER = 0x5441;
const TCOFLUSH = 1;

export class Terminals implements Subsystem {
  /** By number. A terminal exists while its master is open. */
  readonly #terminals: Terminal[] = [];

  /** Opens /dev/ptmx. */
  create(kernel: Kernel, flags: number): OpenDescription {
    let number = 0;
    while (this.#terminals[number]?.master.isOpen) number++;
    const terminal = new Terminal(kernel, number, flags);
    this.#terminals[number] = terminal;
    return terminal.master;
  }

  slaveAt(path: string): OpenDescription | undefined {
    return this.#terminals.find(({ master, slave }) => master.isOpen && slave.path === path)?.slave;
  }

  /** The controlling terminal, /dev/tty. */
  of(process: LinuxProcess): Terminal | undefined {
    const { sessionId } = process.kernel.get(ProcessTree).of(process);
    return this.#terminals.find(({ session }) => session?.leader.pid === sessionId);
  }

  onProcessExit(process: LinuxProcess): void {
    const terminal = this.#terminals.find(({ session }) => session?.leader === process);
    if (terminal === undefined) return;
    terminal.signalForeground(SIGHUP);
    terminal.session = undefined;
  }
}

class Terminal {
  readonly number: number;
  readonly master: Master;
  readonly slave: Slave;
  readonly discipline = new LineDiscipline();
  /** The session whose controlling terminal this is. */
  session: { readonly leader: LinuxProcess; foregroundGroup: number } | undefined;
  isLocked = true;
  readonly #kernel: Kernel;
  /** `struct winsize` */
  #size = 0n;

  constructor(kernel: Kernel, number: number, flags: number) {
    this.#kernel = kernel;
    this.number = number;
    this.master = new Master(this, flags);
    this.slave = new Slave(this, O_RDWR);
  }

  notify(): void {
    this.master.notify();
    this.slave.notify();
  }

  signalForeground(signal: number): void {
    if (this.session === undefined) return;
    for (const process of this.#kernel.get(ProcessTree).group(this.session.foregroundGroup)) send(process, signal);
  }

  /** Only the leader of a session without a terminal can take control. */
  takeControl(process: LinuxProcess): boolean {
    const { sessionId, groupId } = this.#kernel.get(ProcessTree).of(process);
    if (sessionId === process.pid && this.#kernel.get(Terminals).of(process) === undefined)
      this.session ??= { leader: process, foregroundGroup: groupId };
    return this.session?.leader === process;
  }

  /** The requests that both ends accept. */
  ioctl(call: Call, request: number, end: OpenDescription): Result | undefined {
    const { memory, process } = call;
    const { discipline } = this;
    const address = call.pointer(2);
    const ownSession = () =>
      this.#kernel.get(Terminals).of(process) === this ? defined(this.session, 'the session') : fail('ENOTTY');
    switch (request) {
      case TCGETS:
        memory.set(address, termios, discipline.settings);
        return 0;
      case TCSETS:
      case TCSETSW:
      case TCSETSF:
        if (request === TCSETSF) discipline.flushInput();
        discipline.settings = memory.get(address, termios);
        this.notify();
        return 0;
      case TCSBRK:
        return 0;
      case TCFLSH:
        if (call.int(2) === TCOFLUSH) return 0;
        if (end === this.slave) discipline.flushInput();
        else discipline.output.dropUntil(discipline.output.end);
        this.notify();
        return 0;
      case TIOCSCTTY:
        return this.takeControl(process) ? 0 : fail('EPERM');
      case TIOCGPGRP:
        memory.set(address, i32, (end === this.master ? this.session : ownSession())?.foregroundGroup ?? 0);
        return 0;
      case TIOCSPGRP: {
        const session = ownSession();
        const groupId = memory.get(address, i32);
        const tree = this.#kernel.get(ProcessTree);
        const member = tree.group(groupId)[0] ?? fail('ESRCH');
        session.foregroundGroup = tree.of(member).sessionId === session.leader.pid ? groupId : fail('EPERM');
        return 0;
      }
      case TIOCGWINSZ:
        memory.set(address, u64, this.#size);
        return 0;
      case TIOCSWINSZ:
        if (memory.get(address, u64) !== this.#size) this.signalForeground(SIGWINCH);
        this.#size = memory.get(address, u64);
        return 0;
      default:
        return undefined;
    }
  }
}

function send(process: LinuxProcess, signal: number): void {
  signalsOf(process).send(encode(siginfo, { signal, code: SI_KERNEL }));
}

abstract class TerminalEnd extends OpenDescription {
  readonly kind = 'device';
  protected readonly terminal: Terminal;

  constructor(terminal: Terminal, flags: number) {
    super(flags);
    this.terminal = terminal;
  }
}

class Master extends TerminalEnd {
  override poll(): number {
    const { discipline, slave } = this.terminal;
    const events = (discipline.output.length > 0 ? POLLIN : 0) | (discipline.acceptsInput ? POLLOUT : 0);
    return events | (slave.isGone ? POLLHUP : 0);
  }

  override read(_call: Call, length: number): Uint8Array | undefined {
    const { discipline, slave } = this.terminal;
    if (discipline.output.length === 0) return slave.isGone ? fail('EIO') : undefined;
    const bytes = discipline.output.peek(length);
    discipline.output.dropUntil(discipline.output.start + bytes.length);
    slave.notify(POLLOUT);
    return bytes;
  }

  override write(_call: Call, bytes: Uint8Array): number | undefined {
    const { terminal } = this;
    if (!terminal.discipline.acceptsInput) return undefined;
    for (const byte of bytes) {
      const signal = terminal.discipline.receive(byte);
      if (signal !== undefined) terminal.signalForeground(signal);
    }
    terminal.notify();
    return bytes.length;
  }

  override unreadBytes(): number {
    return this.terminal.discipline.output.length;
  }

  override ioctl(call: Call, request: number): Result | undefined {
    const { terminal } = this;
    if (request === TIOCGPTPEER)
      return descriptorsOf(call.process).add(terminal.slave.reopen(call.process, call.int(2)), call.int(2));
    if (request === TIOCGPTN) call.memory.set(call.pointer(2), i32, terminal.number);
    else if (request === TIOCSPTLCK) terminal.isLocked = call.memory.get(call.pointer(2), i32) !== 0;
    else return terminal.ioctl(call, request, this);
    return 0;
  }

  protected override onClose(): void {
    const { terminal } = this;
    if (terminal.session !== undefined) for (const signal of [SIGHUP, SIGCONT]) send(terminal.session.leader, signal);
    terminal.session = undefined;
    terminal.discipline.flushInput();
    terminal.slave.notify(POLLIN | POLLHUP);
  }
}

class Slave extends TerminalEnd {
  override readonly path = `/dev/pts/${this.terminal.number}`;
  #wasOpened = false;

  get isGone(): boolean {
    return this.#wasOpened && !this.isOpen;
  }

  override reopen(process: LinuxProcess, flags: number): this {
    if (this.terminal.isLocked) fail('EIO');
    if (!(flags & O_NOCTTY)) this.terminal.takeControl(process);
    this.#wasOpened = true;
    return this;
  }

  override poll(): number {
    const { discipline, master } = this.terminal;
    if (!master.isOpen) return POLLIN | POLLOUT | POLLERR | POLLHUP;
    return (discipline.hasInput ? POLLIN : 0) | (discipline.acceptsOutput ? POLLOUT : 0);
  }

  override read(_call: Call, length: number): Uint8Array | undefined {
    const { discipline, master } = this.terminal;
    if (!master.isOpen || length === 0) return new Uint8Array(0);
    const bytes = discipline.read(length);
    if (bytes !== undefined) master.notify(POLLOUT);
    return bytes;
  }

  override write(_call: Call, bytes: Uint8Array): number | undefined {
    const { discipline, master } = this.terminal;
    if (!master.isOpen) fail('EIO');
    if (!discipline.acceptsOutput) return undefined;
    discipline.write(bytes);
    master.notify(POLLIN);
    return bytes.length;
  }

  override unreadBytes(): number {
    return this.terminal.discipline.inputBytes;
  }

  override ioctl(call: Call, request: number): Result | undefined {
    return this.terminal.master.isOpen ? this.terminal.ioctl(call, request, this) : fail('EIO');
  }

  protected override onClose(): void {
    this.terminal.master.notify(POLLHUP);
  }
}
