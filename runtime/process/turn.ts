/** The port for event loop turns. All batching (group commit, coalesced messages) is built on it. */
export interface Turn {
  /** Runs `fn` after the current turn's synchronous work and microtasks. */
  afterThisTurn(fn: () => void): void;
}

export class SystemTurn implements Turn {
  afterThisTurn(fn: () => void): void {
    setImmediate(fn);
  }
}
