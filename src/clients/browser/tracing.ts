/** Records each browser of this process for Playwright's viewer, once tutti has asked for it. */
import { readFileSync } from 'node:fs';
import type { BrowserContext } from 'playwright-core';
import { reasonOf, report } from './simulation.ts';

const zipPath = '/tmp/tutti-trace.zip';

export class Tracing {
  #isWanted = false;
  #context: BrowserContext | undefined;
  /** Defined while the browser records. */
  #started: Promise<unknown> | undefined;
  #saved = Promise.resolve();
  #problem: string | undefined;

  start(): void {
    this.#isWanted = true;
    if (this.#context !== undefined) void this.onLaunch(this.#context);
  }

  async onLaunch(context: BrowserContext): Promise<void> {
    this.#context = context;
    if (!this.#isWanted) return;
    this.#started = context.tracing.start({ screenshots: true, snapshots: true, sources: true }).catch(this.#fail);
    await this.#started;
  }

  /** Stops the recording of the current browser, and sends its zip file to tutti. */
  beforeQuit(): Promise<void> {
    const context = this.#context;
    if (context !== undefined && this.#started !== undefined)
      this.#saved = this.#started.then(() => save(context)).catch(this.#fail);
    this.#context = undefined;
    this.#started = undefined;
    return this.#saved;
  }

  /** Ends the recording. Returns the reason why a zip file is missing, or undefined if none is missing. */
  async end(): Promise<string | undefined> {
    await this.beforeQuit();
    return this.#problem;
  }

  readonly #fail = (error: unknown): void => {
    this.#problem ??= reasonOf(error);
  };
}

async function save(context: BrowserContext): Promise<void> {
  await context.tracing.stop({ path: zipPath });
  report({ type: 'page', answer: { type: 'trace', zip: readFileSync(zipPath, 'base64') } });
}
