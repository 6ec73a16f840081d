/** The simulator's side of `clients/browser/screens.ts`: requests for screenshots and traces, and their answers. */
import type { MachineHost, PageControl, Screen, WantedMessage } from '../../simulator/index.ts';
import type { PageAnswer, UserRequest } from './user-messages.ts';

/** A page takes a few frames to answer, unless its script hangs or its process ends. */
const answerLimitUs = 30_000_000;
const noAnswer = 'the browser does not answer';

export class MachinePage implements PageControl {
  /** The page shows what it had, so the machine drops each packet. */
  isFrozen = false;
  readonly #host: Pick<MachineHost, 'setTimer'>;
  readonly #deliver: (request: UserRequest) => void;
  #isListening = false;
  #onScreen: ((screen: Screen) => void) | undefined;
  #onZip: ((zip: Uint8Array) => void) | undefined;
  #onTraceEnd: ((problem: string | undefined) => void) | undefined;

  constructor(host: Pick<MachineHost, 'setTimer'>, deliver: (request: UserRequest) => void) {
    this.#host = host;
    this.#deliver = deliver;
  }

  capture(wanted: readonly WantedMessage[], onScreen: (screen: Screen) => void): void {
    this.isFrozen = true;
    this.#onScreen = onScreen;
    if (!this.#isListening) this.#endCapture({ remark: 'its program is starting', sightings: [] });
    this.#deliver({ kind: 'screen', action: 'capture', wanted });
    this.#host.setTimer('screen', answerLimitUs, () => this.#endCapture({ remark: noAnswer, sightings: [] }));
  }

  startTrace(onZip: (zip: Uint8Array) => void): void {
    this.#onZip = onZip;
    if (this.#isListening) this.#deliver({ kind: 'screen', action: 'start-trace' });
  }

  endTrace(onEnd: (problem: string | undefined) => void): void {
    this.isFrozen = true;
    this.#onTraceEnd = onEnd;
    if (!this.#isListening) this.#endTrace(undefined);
    this.#deliver({ kind: 'screen', action: 'end-trace' });
    this.#host.setTimer('screen', answerLimitUs, () => this.#endTrace(noAnswer));
  }

  onListener(): void {
    this.#isListening = true;
    if (this.#onZip !== undefined) this.startTrace(this.#onZip);
  }

  onAnswer(answer: PageAnswer): void {
    if (answer.type === 'screen') this.#endCapture(answer);
    else if (answer.type === 'trace') this.#onZip?.(Buffer.from(answer.zip, 'base64'));
    else this.#endTrace(answer.problem);
  }

  processEnded(): void {
    this.#isListening = false;
    this.#onZip = undefined;
  }

  #endCapture({ png, remark, sightings }: Screen): void {
    this.#onScreen?.({ png, remark, sightings });
    this.#onScreen = undefined;
  }

  #endTrace(problem: string | undefined): void {
    this.#onTraceEnd?.(problem);
    this.#onTraceEnd = undefined;
  }
}
