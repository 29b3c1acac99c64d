/**
 * Makes clients go to the ends that are there. The kernel leads a flow of UDP to where it began for as long as packets come, so a DNS client, say, would go on asking a pod that has
 * gone. Connections of TCP end, but one that was never answered is kept for two minutes: whoever tries again from the same port, as busy clients do, would be led there, too.
 */
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import type { ServiceEndpoint } from '../../../networking/services/choose-endpoints.js';
import type { Frontend } from '../../../networking/services/frontends.js';
import { runProgram } from '../machine-program.js';
import { sources } from '../perl/sources.mjs';
import { frontKey } from './front-elements.js';

/** Clients may have tried just before an end left, and a pod that ends answers for a while: all that left in this time are looked at together. */
const LEFT_MS = 40_000;
const SOON_MS = 1_000;
const AGAIN_MS = 5_000;

export class StaleFlows {
  readonly #waiting = new Map<string, Frontend>();
  /** End → when it may be forgotten. */
  readonly #left = new Map<string, number>();
  #lookMs = Number.POSITIVE_INFINITY;
  #look: Timer | undefined;
  #isWorking = false;
  #isStopped = false;

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  /** After the rules have them. `left`: ends of TCP that they had before. Nobody waits for it. */
  end(fronts: readonly Frontend[], left: readonly ServiceEndpoint[] = []): void {
    for (const front of fronts) if (front.protocol === 'UDP') this.#waiting.set(frontKey(front), front);
    if (this.#waiting.size > 0 && !this.#isWorking) void this.#work();
    const untilMs = this.clock.monotonic() + LEFT_MS;
    const known = left.filter(({ address }) => !address.includes(':'));
    for (const { address, port } of known) this.#left.set(`${address}:${port}`, untilMs);
    if (known.length > 0) this.#lookAfter(SOON_MS);
  }

  async #work(): Promise<void> {
    this.#isWorking = true;
    while (this.#waiting.size > 0) {
      const fronts = [...this.#waiting.values()];
      this.#waiting.clear();
      await this.#end(fronts, []);
    }
    this.#isWorking = false;
  }

  stop(): void {
    this.#isStopped = true;
    this.#look?.cancel();
  }

  #lookAfter(ms: number): void {
    if (this.#isStopped) return;
    const atMs = this.clock.monotonic() + ms;
    if (atMs >= this.#lookMs) return;
    this.#lookMs = atMs;
    this.#look?.cancel();
    this.#look = this.clock.after(ms, () => void this.#lookAtLeft());
  }

  async #lookAtLeft(): Promise<void> {
    await this.#end([], [...this.#left.keys()]);
    this.#lookMs = Number.POSITIVE_INFINITY;
    const now = this.clock.monotonic();
    for (const [end, untilMs] of this.#left) if (untilMs <= now) this.#left.delete(end);
    if (this.#left.size > 0) this.#lookAfter(AGAIN_MS);
  }

  async #end(fronts: readonly Frontend[], left: readonly string[]): Promise<void> {
    await endStaleFlows(fronts, left).catch((error: Error) =>
      this.logger.warn({ error: error.message }, 'clients of pods that have gone may wait for minutes'),
    );
  }
}

/** Answers how many there were. Rejects where the machine has no perl, or the agent no right to it. */
export async function endStaleFlows(
  fronts: readonly Pick<Frontend, 'address' | 'port' | 'ends' | 'endsFromInside'>[],
  left: readonly string[] = [],
): Promise<number> {
  const lines = fronts
    .filter(({ address }) => !address.includes(':'))
    .map(({ address, port, ends, endsFromInside = [] }) => {
      const all = [...ends, ...endsFromInside].map((end) => `${end.address}:${end.port}`);
      return [`${address}:${port}`, ...all].join(' ');
    });
  if (left.length > 0) lines.push(['left', ...left].join(' '));
  return lines.length === 0
    ? 0
    : Number(await runProgram('perl', ['-e', sources['delete-stale-flows.pl']], `${lines.join('\n')}\n`));
}
