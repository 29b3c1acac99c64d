/**
 * The silent nodes, as last determined by the node lifecycle controller. Shared with controllers that must not act on a
 * silence that the control plane may have caused.
 */
export class SilentNodes {
  #silent: ReadonlySet<string> = new Set();
  #confirmed: ReadonlySet<string> = new Set();
  #dead: ReadonlySet<string> = new Set();
  /** Called when `isDead` changes for a node. */
  onDeadChange: ((node: string) => void) | undefined;

  /** Whether the node has been silent for longer than the grace period. */
  isSilent(node: string): boolean {
    return this.#silent.has(node);
  }

  /** Whether the node is silent, and the control plane is not the likelier cause. */
  isConfirmed(node: string): boolean {
    return this.#confirmed.has(node);
  }

  /** Whether the node's pods are known to be down, so that they need not wait for their toleration to end. */
  isDead(node: string): boolean {
    return this.#dead.has(node);
  }

  setDead(dead: ReadonlySet<string>): void {
    const changed = [...dead, ...this.#dead].filter((node) => dead.has(node) !== this.#dead.has(node));
    this.#dead = dead;
    for (const node of changed) this.onDeadChange?.(node);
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
