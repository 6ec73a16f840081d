/** Lets the user sleep until the next step is due, or until there is something new to do. */

export class Alarm {
  #wake = () => {};

  wake(): void {
    this.#wake();
  }

  /**
   * Sleeps until `performance.now()` reaches `dueMs`, or until `wake` is called. Without `dueMs`, only `wake` ends it.
   */
  async sleepUntil(dueMs: number | undefined): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      if (dueMs !== undefined) timer = setTimeout(resolve, Math.ceil(dueMs - performance.now()));
    });
    clearTimeout(timer);
  }
}
