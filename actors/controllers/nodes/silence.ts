/**
 * The silent nodes, as last determined by the node lifecycle controller. Shared with controllers that must not act on a
 * silence that the control plane may have caused.
 */
export class Silence {
  #silent: ReadonlySet<string> = new Set();
  #believed: ReadonlySet<string> = new Set();

  /** Whether the node has been silent for longer than the grace period. */
  isSilent(node: string): boolean {
    return this.#silent.has(node);
  }

  /** Whether the node is silent while most others are not. */
  isBelieved(node: string): boolean {
    return this.#believed.has(node);
  }

  /** Returns the nodes whose state changed. */
  set(silent: ReadonlySet<string>, believed: ReadonlySet<string>): readonly string[] {
    const all = new Set([...silent, ...this.#silent]); // `believed` is a subset of `silent`.
    const changed = [...all].filter(
      (node) => silent.has(node) !== this.#silent.has(node) || believed.has(node) !== this.#believed.has(node),
    );
    this.#silent = silent;
    this.#believed = believed;
    return changed;
  }
}
