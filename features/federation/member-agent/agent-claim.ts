/**
 * Lets only one of a member's agents write. Two can run at once while a shard moves or a node is cut off, and the earlier
 * one would restore outdated Works. The agent that started last is the holder. An idle agent renews nothing: it reads the
 * claim before it writes, and its successor waits until that read is too old to rely on.
 */
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import { AGENT_NAMESPACE, recordData, recordIn } from '../../../schemas/federation/membership.js';
import type { MemberApi } from './member-api.js';

const VALID_MS = 4_000;
/** The rest is for a write that is already on its way. */
const TAKEOVER_MS = VALID_MS + 1_000;

const claimRef = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'active-agent', namespace: AGENT_NAMESPACE } };

export class AgentClaim {
  readonly #lost = new AbortController();
  #validUntilMs = Number.NEGATIVE_INFINITY;
  #reading: Promise<void> | undefined;

  constructor(
    private readonly id: string,
    private readonly api: Pick<MemberApi, 'get' | 'apply'>,
    private readonly clock: Clock,
  ) {}

  /** Aborts when another agent is found to have taken over. */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  /** Resolves when no earlier agent starts another write. Call it once, before reading the saved Works. */
  async acquire(signal: AbortSignal): Promise<void> {
    const before = await this.api.get(claimRef);
    signal.throwIfAborted();
    await this.api.apply({ ...claimRef, data: recordData({ holder: this.id }) });
    if (before) await sleep(this.clock, TAKEOVER_MS, signal);
  }

  /** Rejects unless this agent may write now. */
  async confirm(): Promise<void> {
    if (!this.#isValid()) await (this.#reading ??= this.#read().finally(() => (this.#reading = undefined)));
    this.lost.throwIfAborted();
    if (!this.#isValid()) throw new Error(`the member's API took more than ${VALID_MS / 1_000} s to respond`);
  }

  #isValid(): boolean {
    return this.clock.monotonic() < this.#validUntilMs;
  }

  async #read(): Promise<void> {
    const startMs = this.clock.monotonic();
    const { holder } = recordIn<{ holder: string }>(await this.api.get(claimRef)) ?? {};
    if (holder === this.id) this.#validUntilMs = startMs + VALID_MS;
    else this.#lost.abort(new Error('another agent has taken over'));
  }
}
