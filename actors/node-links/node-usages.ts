/**
 * Computes the average resource usage of a node and its pods from two samples of its agent. It measures only on request
 * and commits nothing.
 */
import type { ActorContext } from '../../runtime/actor/actor.js';
import { sleep } from '../../runtime/process/clock.js';
import { nodeAskSubject } from '../../bus/subjects.js';
import { ServiceUnavailableError } from '../../schemas/errors.js';
import { usage as limits } from '../../schemas/limits.js';
import type { NodeAskProtocol } from '../../schemas/messages/node-link.js';
import { validateUsageSample } from '../../schemas/messages/node-link-check.js';
import type { NodeUsage, UsageSample } from '../../schemas/messages/node-usage.js';
import { usageBetween } from './usage-between.js';

interface CachedSample {
  readonly sample: UsageSample;
  readonly atMs: number;
}

export class NodeUsages {
  #last: CachedSample | undefined;
  #answer: { readonly usage: NodeUsage; readonly atMs: number } | undefined;
  #measuring: Promise<NodeUsage> | undefined;

  constructor(private readonly self: ActorContext) {}

  /** Throws ServiceUnavailableError. */
  async read(): Promise<NodeUsage> {
    const { clock } = this.self;
    if (this.#answer && clock.monotonic() - this.#answer.atMs < limits.freshMs) return this.#answer.usage;
    this.#measuring ??= this.#measure().finally(() => (this.#measuring = undefined));
    return this.#measuring;
  }

  async #measure(): Promise<NodeUsage> {
    const { clock } = this.self;
    const before = this.#last?.sample ?? (await this.#first());
    const last = await this.#sample();
    const usage = usageBetween(before, last.sample);
    this.#last = last;
    this.#answer = { usage, atMs: last.atMs };
    clock.after(limits.windowMaxMs, () => this.#forget(last));
    return usage;
  }

  /** Takes a first sample and waits for the minimum window. */
  async #first(): Promise<UsageSample> {
    const { sample } = await this.#sample();
    await sleep(this.self.clock, limits.windowMinMs);
    return sample;
  }

  async #sample(): Promise<CachedSample> {
    const { bus, clock, name } = this.self;
    const method: keyof NodeAskProtocol = 'usage';
    const ask = { id: '', address: `node/${name}`, method, message: {}, budgetMs: limits.agentBudgetMs };
    try {
      const sample = validateUsageSample(await bus.ask(nodeAskSubject(name), { ...ask, from: 'system' }));
      return { sample, atMs: clock.monotonic() };
    } catch (error) {
      throw new ServiceUnavailableError(`failed to get resource usage from node ${name}: ${(error as Error).message}`);
    }
  }

  #forget(cached: CachedSample): void {
    if (this.#last !== cached) return;
    this.#last = undefined;
    this.#answer = undefined;
  }
}
