/**
 * The silent nodes, as last determined by the node lifecycle controller. Shared with controllers that must not act on a
 * silence that the control plane may have caused.
 */
export class SilentNodes {
  #silent: ReadonlySet<string> = new Set();
  #confirmed: ReadonlySet<string> = new Set();

  /** Whether the node has been silent for longer than the grace period. */
  isSilent(node: string): boolean {
    return this.#silent.has(node);
  }

  /** Whether the node is silent, and the control plane is not the likelier cause. */
  isConfirmed(node: string): boolean {
    return this.#confirmed.has(node);
  }

  /** Returns the nodes whose state changed. */
  set(silent: ReadonlySet<string>, believed: ReadonlySet<string>): readonly string[] {
    const all = new Set([...silent, ...this.#silent]); // `believed` is a subset of `silent`.
    const changed = [...all].filter(
      (node) => silent.has(node) !== this.#silent.has(node) || believed.has(node) !== this.#confirmed.has(node),
    );
    this.#silent = silent;
    this.#confirmed = believed;
    return changed;
  }
}
