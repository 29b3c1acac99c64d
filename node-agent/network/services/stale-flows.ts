/**
 * Deletes conntrack entries for removed endpoints. The kernel keeps a UDP flow on its first endpoint for as long as
 * packets arrive, so a DNS client, for example, would keep querying a deleted pod. An unanswered TCP connection is
 * tracked for two minutes, so a busy client that reuses the source port would also be sent to the old endpoint.
 */
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { perlArguments } from '../../../runtime/programs/perl-script.js';
import type { ServiceEndpoint } from '../../../networking/services/choose-endpoints.js';
import type { Frontend } from '../../../networking/services/frontends.js';
import { runExecutable } from '../executables.js';
import { sources } from '../perl/sources.mjs';
import { frontendKey } from './frontend-elements.js';
import { isAllPorts } from '../../../networking/services/all-ports.js';

/**
 * How long a removed endpoint keeps being swept. Clients may have connected just before its removal, and a terminating
 * pod responds for a while. All endpoints removed within this time are swept together.
 */
const LEFT_MS = 40_000;
const SOON_MS = 1_000;
const RETRY_MS = 5_000;

export class StaleFlows {
  readonly #waiting = new Map<string, Frontend>();
  /** Removed endpoint → when to stop sweeping it. */
  readonly #removed = new Map<string, number>();
  #cleanupAtMs = Number.POSITIVE_INFINITY;
  #cleanupTimer: Timer | undefined;
  #isWorking = false;
  #isStopped = false;

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  /**
   * Schedules a cleanup in the background; call after the rules are updated. `left` lists the removed TCP endpoints.
   */
  deleteStale(frontends: readonly Frontend[], left: readonly ServiceEndpoint[] = []): void {
    for (const frontend of frontends)
      if (frontend.protocol === 'UDP' || isAllPorts(frontend)) this.#waiting.set(frontendKey(frontend), frontend);
    if (this.#waiting.size > 0 && !this.#isWorking) void this.#work();
    const untilMs = this.clock.monotonic() + LEFT_MS;
    const known = left.filter(({ address }) => !address.includes(':'));
    for (const { address, port } of known) this.#removed.set(`${address}:${port}`, untilMs);
    if (known.length > 0) this.#scheduleCleanup(SOON_MS);
  }

  async #work(): Promise<void> {
    this.#isWorking = true;
    while (this.#waiting.size > 0) {
      const frontends = [...this.#waiting.values()];
      this.#waiting.clear();
      await this.#deleteFlows(frontends, []);
    }
    this.#isWorking = false;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cleanupTimer?.cancel();
  }

  #scheduleCleanup(ms: number): void {
    if (this.#isStopped) return;
    const atMs = this.clock.monotonic() + ms;
    if (atMs >= this.#cleanupAtMs) return;
    this.#cleanupAtMs = atMs;
    this.#cleanupTimer?.cancel();
    this.#cleanupTimer = this.clock.after(ms, () => void this.#cleanUpRemoved());
  }

  async #cleanUpRemoved(): Promise<void> {
    await this.#deleteFlows([], [...this.#removed.keys()]);
    this.#cleanupAtMs = Number.POSITIVE_INFINITY;
    const now = this.clock.monotonic();
    for (const [end, untilMs] of this.#removed) if (untilMs <= now) this.#removed.delete(end);
    if (this.#removed.size > 0) this.#scheduleCleanup(RETRY_MS);
  }

  async #deleteFlows(frontends: readonly Frontend[], left: readonly string[]): Promise<void> {
    await deleteStaleFlows(frontends, left).catch((error: Error) =>
      this.logger.warn(
        { error: error.message },
        'failed to delete conntrack entries; clients of removed endpoints may hang for minutes',
      ),
    );
  }
}

/** Returns the number of deleted entries. Rejects if perl is missing or the agent lacks permission. */
export async function deleteStaleFlows(
  frontends: readonly Pick<Frontend, 'address' | 'port' | 'ends' | 'endsFromInside'>[],
  left: readonly string[] = [],
): Promise<number> {
  const lines = frontends
    .filter(({ address }) => !address.includes(':'))
    .map(({ address, port, ends, endsFromInside = [] }) => {
      const all = [...ends, ...endsFromInside].map((end) => `${end.address}:${end.port}`);
      return [`${address}:${port}`, ...all].join(' ');
    });
  if (left.length > 0) lines.push(['left', ...left].join(' '));
  return lines.length === 0
    ? 0
    : Number(await runExecutable('perl', perlArguments(sources['delete-stale-flows.pl'], []), `${lines.join('\n')}\n`));
}
