/** Background churn during a measurement: creates pods, adds and removes nodes, or deletes pods. */
import type { ActorResourceClient } from '../../runtime/writes/actor-resource-client.js';
import { nodeOf, podOf, serviceOf } from './templates.js';
import type { Step } from './workloads.js';

const NAMESPACE = 'sched-0';

export class Churn {
  readonly #timer: NodeJS.Timeout;
  readonly #under = new Set<Promise<unknown>>();
  #number = 0;

  /** `deletable` lists the keys of the pods that a delete step may delete. */
  constructor(
    private readonly client: ActorResourceClient,
    private readonly step: Exclude<Step, { kind: 'pods' }>,
    private readonly deletable: string[],
  ) {
    const everyMs = step.kind === 'delete' ? 1_000 / step.perSecond : step.everyMs;
    this.#timer = setInterval(() => this.#tick(), everyMs);
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#under);
  }

  #tick(): void {
    const { step } = this;
    if (step.kind === 'delete') return this.#deleteOne();
    const number = this.#number++;
    // Pod churn only creates. Mixed churn alternates between creating objects and deleting them on the next tick.
    if (step.what === 'mixed' && number % 2 === 1) return this.#goes(number - 1);
    this.#do(this.client.create('pods', podOf(step.template, NAMESPACE, `churn-${number}`)));
    if (step.what !== 'mixed') return;
    this.#do(this.client.create('nodes', nodeOf(`node-churn-${number}`, { pods: 0 })));
    this.#do(this.client.create('services', serviceOf(`churn-${number}`, NAMESPACE)));
  }

  #goes(number: number): void {
    this.#do(this.client.delete('pods', `${NAMESPACE}/churn-${number}`));
    this.#do(this.client.delete('nodes', `node-churn-${number}`));
    this.#do(this.client.delete('services', `${NAMESPACE}/churn-${number}`));
  }

  #deleteOne(): void {
    const key = this.deletable.pop();
    if (key !== undefined) this.#do(this.client.delete('pods', key));
  }

  #do(asked: Promise<unknown>): void {
    const done = asked.catch((error: unknown) => process.stderr.write(`churn: ${(error as Error).message}\n`));
    this.#under.add(done);
    void done.then(() => this.#under.delete(done));
  }
}
