/** The first three descriptors of a program, as in a container: no input, and output that never blocks. */
import { StringDecoder } from 'node:string_decoder';
import type { Call } from '../kernel/call.ts';
import { ProgramViolation } from '../kernel/errno.ts';
import { O_RDONLY, O_WRONLY, OpenDescription, POLLOUT } from './description.ts';

const maxLineLength = 16_384;
/** More output cuts the run short. */
const maxOutputMb = 64;

export class StandardInput extends OpenDescription {
  readonly kind = 'device';

  constructor() {
    super(O_RDONLY);
  }

  override read(): Uint8Array {
    return new Uint8Array(0);
  }
}

/** Prints whole lines, because C programs write a message to standard error in pieces. */
export class StandardOutput extends OpenDescription {
  readonly kind = 'fifo';
  readonly #print: (text: string) => void;
  readonly #onWrite: ((bytes: Uint8Array) => void) | undefined;
  readonly #decoder = new StringDecoder();
  #unprinted = '';
  #writtenBytes = 0;

  constructor(print: (text: string) => void, onWrite?: (bytes: Uint8Array) => void) {
    super(O_WRONLY);
    this.#print = print;
    this.#onWrite = onWrite;
  }

  /** The start of a line that has no end yet. */
  get unprinted(): string {
    return this.#unprinted;
  }

  override poll(): number {
    return POLLOUT;
  }

  override write(_call: Call, bytes: Uint8Array): number {
    this.#writtenBytes += bytes.length;
    if (this.#writtenBytes > maxOutputMb * 2 ** 20)
      throw new ProgramViolation('limit-exceeded', `prints more than ${maxOutputMb} MB`);
    this.#onWrite?.(bytes);
    this.#unprinted += this.#decoder.write(bytes);
    const { length } = this.#unprinted;
    const linesEnd = this.#unprinted.lastIndexOf('\n') + 1;
    this.#printUntil(length - linesEnd > maxLineLength ? length : linesEnd);
    return bytes.length;
  }

  protected override onClose(): void {
    this.#printUntil(this.#unprinted.length);
  }

  #printUntil(end: number): void {
    if (end > 0) this.#print(this.#unprinted.slice(0, end));
    this.#unprinted = this.#unprinted.slice(end);
  }
}
