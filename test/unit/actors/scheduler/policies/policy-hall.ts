/** An auction hall in which the CRDs of the scheduling policies are installed. */
import { AuctioneerActor } from '../../../../../actors/scheduler/auction/auctioneer-actor.js';
// Loaded in advance, so that starting an auctioneer takes no real time.
import '../../../../../actors/scheduler/policies/queue-rules.js';
import '../../../../../actors/scheduler/policies/scoring-tables.js';
import { customResourceDefinition } from '../../../../../schemas/custom/custom-resource-definition.js';
import type { PlacementExplanation } from '../../../../../schemas/messages/placement.js';
import { formatTime } from '../../../../../schemas/meta/time.js';
import { QUEUE_POLICY_TYPE, type QueuePolicySpec } from '../../../../../schemas/scheduling/queue-policy.js';
import { schedulingDefinitions } from '../../../../../schemas/scheduling/scheduling-definitions.js';
import { settle } from '../../../../harness/stage/manual-clock.js';
import { aNode, aPod, Hall } from '../../../../harness/stage/hall.js';

export interface PodOptions {
  readonly spec?: object;
  readonly labels?: object;
  readonly metadata?: object;
}

export const nodes = (count: number, allocatable: object = {}) =>
  Array.from({ length: count }, (_, i) => aNode(`n${i + 1}`, { allocatable }));

export const gangOf = (name: string, min: number, spec: object = {}): PodOptions => ({
  spec,
  labels: { 'scheduling.troupe.dev/pod-group': name },
  metadata: { annotations: { 'scheduling.troupe.dev/pod-group-min': String(min) } },
});

export class PolicyHall extends Hall {
  #current = this.auctioneer;
  #serial = 0;

  /** Each node has its own pool and bidder. */
  static async open(all: readonly object[], spec?: QueuePolicySpec): Promise<PolicyHall> {
    const hall = new PolicyHall(undefined, 1);
    hall.put('nodes', ...all);
    for (const definition of schedulingDefinitions) {
      const status = { acceptedNames: definition.spec.names };
      hall.store.put(customResourceDefinition.type, { metadata: { name: definition.metadata.name }, status });
    }
    if (spec) hall.setPolicy(spec);
    await hall.auctioneer.start();
    await hall.run();
    return hall;
  }

  setPolicy(spec: QueuePolicySpec): void {
    this.store.put(QUEUE_POLICY_TYPE, { metadata: { name: 'default' }, spec, status: this.status });
  }

  get status(): any {
    return this.store.of(QUEUE_POLICY_TYPE).get('default')?.['status'];
  }

  /** Replaces the auctioneer, as when its host fails. */
  async restart(): Promise<void> {
    this.#current.stop();
    this.#current = new AuctioneerActor(this.context('auctioneer', 'main', 'next-token'), undefined, undefined, 1);
    await this.#current.start();
    await this.run();
  }

  /** Does all pending work, and that of the timers due within `seconds`. */
  async run(seconds = 0): Promise<void> {
    const endMs = this.clock.monotonic() + seconds * 1000;
    do {
      for (let quiet = 0; quiet < 3; quiet++) {
        const { revision } = this.store;
        await this.settle(1);
        await settle();
        if (this.store.revision !== revision) quiet = 0;
      }
    } while (this.clock.step(endMs - this.clock.monotonic()));
    this.clock.jump(endMs - this.clock.monotonic());
  }

  /** Creates pods and returns their keys. */
  submit(namespace: string, count: number, requests: object = { cpu: '1' }, options: PodOptions = {}): string[] {
    return Array.from({ length: count }, () => {
      const pod = aPod(`pod-${++this.#serial}`, requests, options.spec);
      const creationTimestamp = formatTime(this.clock.now());
      const metadata = { ...pod.metadata, namespace, creationTimestamp, labels: options.labels, ...options.metadata };
      this.put('pods', { ...pod, metadata });
      return `${namespace}/${pod.metadata.name}`;
    });
  }

  remove(...keys: string[]): void {
    for (const key of keys) this.store.remove('pods', key);
  }

  nodeOf(key: string | undefined): string | undefined {
    return this.store.of('pods').get(key!)?.['spec'].nodeName;
  }

  messageOf(key: string | undefined): string {
    return this.store.of('pods').get(key!)?.['status'].conditions?.[0].message ?? '';
  }

  /** The keys of the bound pods, oldest first. */
  running(namespace?: string): string[] {
    return [...this.store.of('pods').keys()].filter(
      (key) => this.nodeOf(key) && key.startsWith(namespace ? `${namespace}/` : ''),
    );
  }

  counts(...namespaces: string[]): number[] {
    return namespaces.map((namespace) => this.running(namespace).length);
  }

  async explain(key: string | undefined): Promise<PlacementExplanation> {
    return (await this.#current.explain({ key: key! })) as PlacementExplanation;
  }
}
