/** Follows ava's report line by line, and counts what has run. */
import { stripVTControlCharacters } from 'node:util';

export class TestProgress {
  readonly #files = new Set<string>();
  #passed = 0;
  #failed = 0;
  #isAfterPass = false;

  constructor(private readonly fileCount: number) {}

  /** Returns whether the line is a passed test's title or log. */
  add(colored: string): boolean {
    const line = stripVTControlCharacters(colored);
    if (line === '' || line.startsWith('    ')) return this.#isAfterPass;
    const [mark] = /^ {2}(?:✔|✘ \[fail\]:|- \[skip\]) /.exec(line) ?? [''];
    if (mark) this.#files.add(line.slice(mark.length).split(' › ').slice(0, -1).join('/'));
    this.#isAfterPass = mark.includes('✔');
    if (this.#isAfterPass) this.#passed++;
    if (line.startsWith('  ✘ ')) this.#failed++;
    return this.#isAfterPass;
  }

  describe(elapsedMs: number): string {
    const files = `file ${Math.min(this.#files.size, this.fileCount)} of ${this.fileCount}`;
    return `[${Math.round(elapsedMs / 1_000)} s] ${files}; passed: ${this.#passed}, failed: ${this.#failed}`;
  }
}
