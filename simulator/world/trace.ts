/** The trace of a simulation: a hash of all events, and the last lines for failure reports. */
import { createHash } from 'node:crypto';

const LINES_MAX = 10_000;
const HASHED_AT_ONCE = 256;

export class Trace {
  readonly #hash = createHash('sha256');
  #lines: string[] = [];
  #unhashed: string[] = [];

  constructor(private readonly where: () => string) {}

  add(line: string): void {
    const whole = `${this.where()} ${line}`;
    this.#lines.push(whole);
    if (this.#unhashed.push(whole) >= HASHED_AT_ONCE) this.#hashAll();
    if (this.#lines.length > 2 * LINES_MAX) this.#lines = this.#lines.slice(-LINES_MAX);
  }

  get lines(): readonly string[] {
    return this.#lines.slice(-LINES_MAX);
  }

  #hashAll(): void {
    this.#hash.update(this.#unhashed.join('\n'));
    this.#unhashed = [];
  }

  /** Finishes the trace and returns its hash. */
  digest(): string {
    this.#hashAll();
    return this.#hash.digest('hex');
  }
}
