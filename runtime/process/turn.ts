/** The port for event loop turns. All batching (group commit, coalesced messages) is built on it. */
export interface Turn {
  /** Runs `fn` after the current turn's synchronous work and microtasks. */
  afterThisTurn(fn: () => void): void;
  /** Reports the thread's CPU time from now until no microtask is left. Absent where time is virtual. */
  measure?(done: (cpuMs: number) => void): void;
}

export class SystemTurn implements Turn {
  afterThisTurn(fn: () => void): void {
    setImmediate(fn);
  }

  measure(done: (cpuMs: number) => void): void {
    const before = process.threadCpuUsage();
    // A tick that a microtask schedules runs after all microtasks.
    queueMicrotask(() =>
      process.nextTick(() => {
        const { user, system } = process.threadCpuUsage(before);
        done((user + system) / 1_000);
      }),
    );
  }
}
