/** Watches objects, and tells how many of them show what is waited for. Looks at bytes: parsing each event would compete with the server for the machine. */
import type { H2Connection } from './h2-connection.js';
import { watchLines } from './lasting-watch.js';
import { objectName } from './object-name.js';

export class ObjectCounter {
  readonly #seen = new Map<string, number>();
  #wake: (() => void) | undefined;

  /** `marks` all stand in the JSON of an object that counts. */
  constructor(
    connection: H2Connection,
    path: string,
    private readonly marks: readonly string[],
  ) {
    watchLines(connection, path, (line) => this.#event(line));
  }

  /** Those that are there now and have once shown the marks, with the time at which each first did. */
  get seen(): ReadonlyMap<string, number> {
    return this.#seen;
  }

  async until(count: number): Promise<void> {
    while (this.#seen.size !== count) await new Promise<void>((resolve) => (this.#wake = resolve));
  }

  #event(line: Buffer): void {
    const name = objectName(line);
    if (!name) return;
    if (line.includes('{"type":"DELETED"')) this.#seen.delete(name);
    else if (!this.#seen.has(name) && this.marks.every((mark) => line.includes(mark)))
      this.#seen.set(name, performance.now());
    this.#wake?.();
  }
}
