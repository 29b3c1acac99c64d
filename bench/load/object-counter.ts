/**
 * Watches objects and counts those that have reached a given state. Matches raw bytes, because parsing each event would
 * compete with the server for CPU.
 */
import type { H2Connection } from './h2-connection.js';
import { watchLines } from './lasting-watch.js';
import { objectName } from './object-name.js';

/** Kubernetes needs about ten minutes for the slowest workload on two cores. */
const DEADLINE_MINUTES = 20;

export class ObjectCounter {
  readonly #seen = new Map<string, number>();
  #wake: (() => void) | undefined;

  /** An object is counted when its JSON contains all of `marks`. */
  constructor(
    connection: H2Connection,
    path: string,
    private readonly marks: readonly string[],
  ) {
    watchLines(connection, path, (line) => this.#event(line));
  }

  /** Existing objects that have matched at some point, with the time of the first match. */
  get seen(): ReadonlyMap<string, number> {
    return this.#seen;
  }

  /** Rejects after a deadline, because an overloaded cluster may never get there. */
  async until(count: number): Promise<void> {
    const deadline = AbortSignal.timeout(DEADLINE_MINUTES * 60_000);
    deadline.onabort = () => this.#wake?.();
    while (this.#seen.size !== count) {
      if (deadline.aborted)
        throw new Error(`expected ${count} objects, but counted ${this.#seen.size} after ${DEADLINE_MINUTES} minutes`);
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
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
