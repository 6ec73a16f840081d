/** Saves the new failures of `tutti replay` and `tutti keep`, without overwriting the failure that they repeat. */

import { formatError } from '../scenario/index.ts';
import type { Failure } from '../search/failures/failure.ts';
import { failureFileName, fileStemOf } from '../search/failures/file-names.ts';
import type { PreparedScenario } from '../search/load/prepare.ts';
import { OutputFolder } from './output-folder.ts';
import type { Terminal } from './terminal.ts';

export class RerunFiles {
  readonly #output: OutputFolder;
  readonly #prepared: PreparedScenario;

  constructor(folder: string, prepared: PreparedScenario, terminal: Terminal) {
    this.#output = new OutputFolder(folder, (problem) => terminal.log(formatError(problem)), prepared.code.projects);
    this.#prepared = prepared;
  }

  get hasErrors(): boolean {
    return this.#output.problems.length > 0;
  }

  /** Returns the path of the file. `run` becomes part of its name. */
  save(failure: Failure, run: string): string {
    const name = failureFileName(fileStemOf(this.#prepared), failure.finding, run);
    this.#output.saveFailure(name, failure);
    return this.#output.pathOf(name);
  }
}
