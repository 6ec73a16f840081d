/** A program cannot be prepared, and the user must change one of its keys. */
export class ProgramError extends Error {
  readonly program: string;
  readonly key: string;
  readonly remedy: string;

  constructor(program: string, key: string, message: string, remedy: string) {
    super(message);
    this.program = program;
    this.key = key;
    this.remedy = remedy;
  }
}
