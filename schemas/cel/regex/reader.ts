/** Reads a pattern by code points. */
export class Reader {
  at = 0;
  /**
   * Closing delimiters known to be absent from the rest. Otherwise a long pattern could be rescanned at every
   * character.
   */
  private readonly gone = new Set<string>();

  constructor(readonly text: string) {}

  get rest(): string {
    return this.text.slice(this.at);
  }

  /** Matches a sticky pattern at the current position and consumes the match. */
  take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.at;
    const match = pattern.exec(this.text);
    if (match) this.at = pattern.lastIndex;
    return match;
  }

  /** If `opening` is at the current position, consumes through the next `closing` and returns the text in between. */
  takeBetween(opening: string, closing: string): string | undefined {
    if (this.gone.has(closing) || !this.text.startsWith(opening, this.at)) return undefined;
    const from = this.at + opening.length;
    const end = this.text.indexOf(closing, from);
    if (end < 0) {
      this.gone.add(closing);
      return undefined;
    }
    this.at = end + closing.length;
    return this.text.slice(from, end);
  }
}
