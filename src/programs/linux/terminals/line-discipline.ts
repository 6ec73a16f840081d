/**
 * The processing of a terminal's input and output, as in termios(3). Left out: flow control, the timer `VTIME`, parity,
 * and line editing other than erase and kill.
 */
import { defined } from '../../../base/assert.ts';
import { ByteQueue } from '../../machine/network/byte-queue.ts';
import { array, type CValue, struct, u8, u32 } from '../kernel/struct.ts';
import { SIGINT, SIGQUIT, SIGTSTP } from '../signals/signal.ts';

export const termios = struct({ input: u32, output: u32, control: u32, local: u32, line: u8, keys: array(u8, 19) });
type Termios = CValue<typeof termios>;

const INLCR = 0o100;
const IGNCR = 0o200;
const ICRNL = 0o400;
const OPOST = 0o1;
const ONLCR = 0o4;
const ISIG = 0o1;
const ICANON = 0o2;
const ECHO = 0o10;
const ECHONL = 0o100;
const NOFLSH = 0o200;
const ECHOCTL = 0o1000;
const VINTR = 0;
const VQUIT = 1;
const VERASE = 2;
const VKILL = 3;
const VEOF = 4;
const VMIN = 6;
const VSUSP = 10;
const VEOL = 11;
const TAB = 0x09;
const NL = 0x0a;
const CR = 0x0d;
const DEL = 0x7f;

const signalKeys = [
  [VINTR, SIGINT],
  [VQUIT, SIGQUIT],
  [VSUSP, SIGTSTP],
] as const;

/** The result of `stty sane` at 38400 baud. */
const defaults: Termios = {
  input: 0o2400,
  output: 0o5,
  control: 0o277,
  local: 0o105073,
  line: 0,
  keys: [3, 28, 127, 21, 4, 0, 1, 0, 17, 19, 26, 0, 18, 15, 23, 22, 0, 0, 0],
};

const maxLineBytes = 4095;
const capacityBytes = 65_536;

export class LineDiscipline {
  /** The bytes that the master can read. */
  readonly output = new ByteQueue();
  readonly #input = new ByteQueue();
  /** In canonical mode, the offsets in `#input` at which lines end, and the line that is being typed. */
  #lineEnds: number[] = [];
  #line: number[] = [];
  #settings = defaults;

  get settings(): Termios {
    return this.#settings;
  }

  /** A change of the mode makes all input readable. */
  set settings(settings: Termios) {
    const changesMode = (settings.local ^ this.#settings.local) & ICANON;
    this.#settings = settings;
    if (!changesMode) return;
    this.#input.append(Uint8Array.from(this.#line.splice(0)));
    this.#lineEnds = this.#has(ICANON) && this.inputBytes > 0 ? [this.#input.end] : [];
  }

  get inputBytes(): number {
    return this.#input.length;
  }

  get hasInput(): boolean {
    return this.#has(ICANON) ? this.#lineEnds.length > 0 : this.inputBytes >= (this.#settings.keys[VMIN] || 1);
  }

  get acceptsInput(): boolean {
    return this.inputBytes + this.#lineEnds.length < capacityBytes;
  }

  get acceptsOutput(): boolean {
    return this.output.length < capacityBytes;
  }

  /** Undefined while the slave must wait. */
  read(length: number): Uint8Array | undefined {
    const isCanonical = this.#has(ICANON);
    const minBytes = defined(this.#settings.keys[VMIN], 'VMIN');
    if (isCanonical ? !this.hasInput : this.inputBytes < Math.min(length, minBytes)) return undefined;
    const bytes = this.#input.peek(Math.min(length, (this.#lineEnds[0] ?? Infinity) - this.#input.start));
    this.#input.dropUntil(this.#input.start + bytes.length);
    if (this.#lineEnds[0] === this.#input.start) this.#lineEnds.shift();
    return bytes;
  }

  write(bytes: Uint8Array): void {
    const { output } = this.#settings;
    const addsReturns = output & OPOST && output & ONLCR;
    const withReturns = () => Buffer.from(Buffer.from(bytes).toString('latin1').replaceAll('\n', '\r\n'), 'latin1');
    this.output.append(addsReturns ? withReturns() : bytes);
  }

  /** Takes one byte from the master. Returns the signal that it raises. */
  receive(typed: number): number | undefined {
    const { input, keys } = this.#settings;
    if (typed === CR && input & IGNCR) return undefined;
    const byte = typed === CR && input & ICRNL ? NL : typed === NL && input & INLCR ? CR : typed;
    const isKey = (key: number) => byte !== 0 && keys[key] === byte;
    const signal = this.#has(ISIG) ? signalKeys.find(([key]) => isKey(key))?.[1] : undefined;
    if (signal !== undefined) {
      if (!this.#has(NOFLSH)) this.flushInput();
      this.#echo(this.#shown(byte));
    } else if (this.#has(ICANON)) {
      this.#edit(byte, isKey);
    } else {
      this.#input.append(Uint8Array.of(byte));
      this.#echo(typed === CR && byte === NL ? '\n' : this.#shown(byte));
    }
    return signal;
  }

  flushInput(): void {
    this.#input.dropUntil(this.#input.end);
    this.#lineEnds = [];
    this.#line = [];
  }

  #edit(byte: number, isKey: (key: number) => boolean): void {
    if (isKey(VERASE) || isKey(VKILL)) {
      for (const erased of this.#line.splice(isKey(VKILL) ? 0 : -1))
        this.#echo('\b \b'.repeat(this.#shown(erased).length));
      return;
    }
    const endsLine = byte === NL || isKey(VEOL) || isKey(VEOF);
    if (!isKey(VEOF)) {
      if (endsLine || this.#line.length < maxLineBytes) this.#line.push(byte);
      if (byte === NL) this.#echo('\n', ECHO | ECHONL);
      else this.#echo(this.#shown(byte));
    }
    if (!endsLine) return;
    this.#input.append(Uint8Array.from(this.#line.splice(0)));
    this.#lineEnds.push(this.#input.end);
  }

  #shown(byte: number): string {
    const isControl = (byte < 0x20 && byte !== TAB) || byte === DEL;
    return isControl && this.#has(ECHOCTL) ? `^${String.fromCharCode(byte ^ 0x40)}` : String.fromCharCode(byte);
  }

  #echo(text: string, flags = ECHO): void {
    if (this.#has(flags) && this.acceptsOutput) this.write(Buffer.from(text, 'latin1'));
  }

  #has(localFlags: number): boolean {
    return (this.#settings.local & localFlags) !== 0;
  }
}
