/** The message faults and outages that one run has injected. The cluster does not record who injected a fault. */
import { ServerError } from '../client/cluster-client.js';
import { type Clock, sleep } from '../runtime/process/clock.js';
import type { ClusterFault, FaultResult, FaultStatus } from '../schemas/chaos/faults-api.js';
import type { ClusterAdmin } from '../server/admin/cluster-admin.js';
import { actionDurationMs, actionText } from './actions.js';

type ClearableFault = Extract<ClusterFault, { kind: 'bus' | 'outage' }>;

interface OwnFault {
  readonly fault: ClearableFault;
  /** The target. Undefined if the request failed, and may still have had an effect. */
  readonly name: string | undefined;
  /** The fault began between its request and the reply, so it expires between these monotonic times. */
  readonly earliestEndMs: number;
  readonly latestEndMs: number;
}

/** Each request reaches every process of the cluster. */
const POLL_MS = 1_000;

export class OwnFaults {
  readonly #faults = new Set<OwnFault>();
  #isWatching = false;

  constructor(
    private readonly admin: Pick<ClusterAdmin, 'status' | 'clear'>,
    private readonly clock: Clock,
    private readonly onEndedEarly: (fault: ClusterFault) => void,
  ) {}

  /** The time until the last fault has expired, or 0. */
  get leftMs(): number {
    const nowMs = this.clock.monotonic();
    return Math.max(0, ...this.#unexpired().map(({ latestEndMs }) => latestEndMs - nowMs));
  }

  /** Injects the fault with `send`, and watches it until it expires. */
  async inject(fault: ClearableFault, send: () => Promise<FaultResult>): Promise<FaultResult> {
    const sentMs = this.clock.monotonic();
    try {
      const result = await send();
      this.#add(fault, result.name, sentMs);
      return result;
    } catch (error) {
      const isRefused = error instanceof ServerError && (error.status.code ?? 500) < 500;
      if (!isRefused) this.#add(fault, undefined, sentMs);
      throw error;
    }
  }

  /** Ends the faults. Rejects and leaves them to expire if others are active, because a cluster can only end all. */
  async end(): Promise<void> {
    const own = this.#unexpired();
    const status = await this.#check();
    if (this.leftMs === 0) return;
    if (hasOtherFaults(status, own)) throw new Error('that would also end faults that this run did not inject');
    const ending = this.#unexpired();
    this.#faults.clear(); // A request that is under way must not report this end.
    await this.admin.clear().catch((error: Error) => {
      for (const one of ending) this.#faults.add({ ...one, name: undefined });
      throw error;
    });
  }

  #add(fault: ClearableFault, name: string | undefined, sentMs: number): void {
    const forMs = actionDurationMs(fault);
    this.#faults.add({ fault, name, earliestEndMs: sentMs + forMs, latestEndMs: this.clock.monotonic() + forMs });
    if (!this.#isWatching) void this.#watch();
  }

  #unexpired(): OwnFault[] {
    return [...this.#faults].filter(({ latestEndMs }) => latestEndMs > this.clock.monotonic());
  }

  async #watch(): Promise<void> {
    this.#isWatching = true;
    await sleep(this.clock, POLL_MS);
    while (this.leftMs > 0) {
      await this.#check().catch(() => {}); // The run's own faults can take the API away.
      await sleep(this.clock, POLL_MS);
    }
    this.#isWatching = false;
  }

  async #check(): Promise<FaultStatus> {
    const confirmed = this.#unexpired().filter(({ name }) => name !== undefined);
    const status = await this.admin.status();
    for (const own of confirmed)
      if (this.clock.monotonic() < own.earliestEndMs && isGone(own, status) && this.#faults.delete(own))
        this.onEndedEarly(own.fault);
    return status;
  }
}

type Listed = Pick<OwnFault, 'fault' | 'name'>;

/** Returns the active faults of the supervisor, and those of each process. */
function listsOf({ supervisor, processes }: FaultStatus): Listed[][] {
  const outages = (supervisor?.faults ?? [])
    .filter(({ leftMs }) => leftMs > 0)
    .map(
      ({ action, kind: what, name, forMs }): Listed => ({
        name,
        fault: { kind: 'outage', action, what, select: name, forMs },
      }),
    );
  const ofProcesses = processes.map(({ faults }) =>
    faults.map((fault): Listed => ({ name: fault.subject, fault: { kind: 'bus', fault } })),
  );
  return [outages, ...ofProcesses];
}

function isSame({ fault, name }: OwnFault, listed: Listed): boolean {
  if (fault.kind === 'bus') return actionText(fault) === actionText(listed.fault);
  if (listed.fault.kind === 'bus') return false;
  const { action, what, forMs } = listed.fault;
  const isSameTarget = what === fault.what && (name === undefined || name === listed.name);
  return isSameTarget && action === fault.action && forMs === fault.forMs;
}

/** A status without the supervisor says nothing about outages. */
function isGone(own: OwnFault, status: FaultStatus): boolean {
  if (own.fault.kind === 'outage' && !status.supervisor) return false;
  return !listsOf(status).some((list) => list.some((listed) => isSame(own, listed)));
}

/** Each own fault accounts for one entry in each list, because another user may have injected an equal one. */
function hasOtherFaults(status: FaultStatus, own: readonly OwnFault[]): boolean {
  for (const list of listsOf(status)) {
    const unmatched = new Set(own);
    for (const listed of list) {
      const match = [...unmatched].find((one) => isSame(one, listed));
      if (!match) return true;
      unmatched.delete(match);
    }
  }
  return false;
}
