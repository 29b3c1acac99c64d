/** Keeps the newest lines of a search, within limits on their number and size. Pure. */
import { searchLimits } from './log-search.js';

interface Timed {
  readonly time: string;
  readonly text: string;
}

export class NewestLines<Line extends Timed> {
  #lines: Line[] = [];
  #characters = 0;
  /** Lines before this time are not wanted. Undefined while no line has been discarded. */
  cutoff: string | undefined;

  /** `order` sorts lines with the same time. By default, they stay in the order in which they were added. */
  constructor(
    private readonly count: number,
    private readonly order: (a: Line, b: Line) => number = () => 0,
  ) {}

  add(line: Line): void {
    if (this.cutoff !== undefined && line.time < this.cutoff) return;
    this.#lines.push(line);
    this.#characters += line.text.length;
    // Sorting only when the list has doubled keeps the cost per line logarithmic.
    if (this.#lines.length > 2 * this.count || this.#characters > 2 * searchLimits.tailCharactersMax) this.#trim();
  }

  /** Oldest first. */
  sorted(): readonly Line[] {
    this.#trim();
    return this.#lines;
  }

  #trim(): void {
    const lines = this.#lines.sort((a, b) => (a.time < b.time ? -1 : a.time > b.time ? 1 : this.order(a, b)));
    let first = 0;
    while (lines.length - first > this.count || this.#characters > searchLimits.tailCharactersMax)
      this.#characters -= lines[first++]!.text.length;
    if (first === 0) return;
    this.cutoff = (lines[first] ?? lines[first - 1]!).time;
    this.#lines = lines.slice(first);
  }
}
