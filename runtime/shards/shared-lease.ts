/**
 * The state of one incarnation's lease, in memory that the host's main thread shares with its lease thread
 * (docs/concepts/protocol.md, Ownership). Times are whole milliseconds of the process's monotonic clock.
 */
import { hosts as limits } from '../../schemas/limits.js';
import { type Clock, sleep } from '../process/clock.js';
import type { HostLeases } from './host-leases.js';

/** The port for a thread that runs `renewWhileBusy`. */
export interface LeaseThread {
  /** Renews `lease` whenever the main thread is too busy to, until the lease is dropped. */
  watch(lease: SharedLease): void;
}

const [RENEWED, PROGRESS, DROPPED] = [0, 1, 2];

export class SharedLease {
  readonly #cells: BigInt64Array;

  constructor(
    readonly incarnation: string,
    readonly memory = new SharedArrayBuffer(3 * BigInt64Array.BYTES_PER_ELEMENT),
  ) {
    this.#cells = new BigInt64Array(memory);
  }

  /** When the last successful renewal was sent, by either thread. */
  get renewedMs(): number {
    return Number(Atomics.load(this.#cells, RENEWED));
  }

  /** When the main thread last showed that its event loop runs. */
  get progressMs(): number {
    return Number(Atomics.load(this.#cells, PROGRESS));
  }

  get isDropped(): boolean {
    return Atomics.load(this.#cells, DROPPED) === 1n;
  }

  /** If both threads record at once, the earlier time may remain, which errs on the safe side. */
  recordRenewal(sentMs: number): void {
    if (sentMs > this.renewedMs) Atomics.store(this.#cells, RENEWED, BigInt(Math.floor(sentMs)));
  }

  recordProgress(nowMs: number): void {
    Atomics.store(this.#cells, PROGRESS, BigInt(Math.floor(nowMs)));
  }

  drop(): void {
    Atomics.store(this.#cells, DROPPED, 1n);
  }
}

const OVERDUE_MS = limits.renewIntervalMs + limits.leaseCheckIntervalMs;

/**
 * The work of the lease thread. It sends nothing while the main thread renews in time, and nothing once the main thread
 * is hung. Resolves after the lease is dropped. `cpuWaitMs` returns how long the main thread has waited for a CPU in all.
 */
export async function renewWhileBusy(
  lease: SharedLease,
  leases: Pick<HostLeases, 'renew'>,
  clock: Clock,
  cpuWaitMs: () => number = () => 0,
): Promise<void> {
  let stall: { readonly sinceMs: number; readonly cpuWaitMs: number } | undefined;
  const countedStallMs = (nowMs: number, sinceMs: number): number => {
    if (nowMs - sinceMs < OVERDUE_MS) return 0;
    if (stall?.sinceMs !== sinceMs) stall = { sinceMs, cpuWaitMs: cpuWaitMs() };
    return nowMs - sinceMs - Math.min(cpuWaitMs() - stall.cpuWaitMs, limits.cpuWaitMaxMs);
  };
  while (!lease.isDropped) {
    const nowMs = clock.monotonic();
    const dueInMs = lease.renewedMs + OVERDUE_MS - nowMs;
    const isHung = countedStallMs(nowMs, lease.progressMs) > limits.stallMaxMs;
    // The reply is not awaited, so that a slow store does not delay the next renewal. The main thread reports failures.
    if (dueInMs <= 0 && !isHung)
      leases.renew(lease.incarnation, limits.leaseTtlMs).then(
        (isRenewed) => isRenewed && lease.recordRenewal(nowMs),
        () => {},
      );
    await sleep(clock, dueInMs > 0 ? Math.ceil(dueInMs) : limits.renewIntervalMs);
  }
}
