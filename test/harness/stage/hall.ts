/** Test harness for auctions: one auctioneer, its bidders and a fake store. The test runs the event loop turns. */
import { ManualClock } from './manual-clock.js';
import { AuctioneerActor } from '../../../actors/scheduler/auction/auctioneer-actor.js';
import { BidderActor } from '../../../actors/scheduler/bidding/bidder-actor.js';
import type { SchedulerConfiguration } from '../../../actors/scheduler/profiles/default-profile.js';
import type { Award, BidderProtocol } from '../../../schemas/messages/auction.js';
import { FakeClient, FakeStore, FakeViews, type Recorded } from './controller-fakes.js';

export const aNode = (name: string, more: any = {}) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels: { 'kubernetes.io/hostname': name, ...more.labels } },
  spec: { taints: more.taints, unschedulable: more.unschedulable },
  status: { allocatable: { cpu: '4', memory: '8Gi', pods: '110', ...more.allocatable } },
});

export const aPod = (name: string, requests: any = {}, spec: any = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default' },
  spec: {
    schedulerName: 'default-scheduler',
    containers: [{ name: 'c', image: 'x', resources: { requests } }],
    ...spec,
  },
  status: { phase: 'Pending' },
});

export class Hall {
  readonly store = new FakeStore();
  readonly client = new FakeClient(this.store);
  readonly clock = new ManualClock(Date.UTC(2026, 5, 1));
  readonly events: Recorded[] = [];
  /** Called for each recorded event. */
  heard: (event: Recorded) => void = () => {};
  /** Called for each award before the bidder receives it. */
  awarded: (award: Award) => void = () => {};
  /** Awaited before each ask to a bidder. If it rejects, the ask fails. */
  reaching: ((bidder: string, method: keyof BidderProtocol) => Promise<void>) | undefined;
  /** Called after a bidder has computed its response and before the auctioneer receives it. */
  answering: (bidder: string, method: keyof BidderProtocol) => void = () => {};
  readonly guards = new Map<string, string | null>();
  readonly bidders = new Map<string, BidderActor>();
  readonly auctioneer: AuctioneerActor;
  readonly #views = new FakeViews(this.store);
  #turn: (() => void)[] = [];
  #seed = 1;

  constructor(configuration?: SchedulerConfiguration, poolNodesMax?: number) {
    const context = this.context('auctioneer', 'main', 'auctioneer-token');
    this.auctioneer = new AuctioneerActor(context, undefined, configuration, poolNodesMax);
  }

  context(type: string, name: string, token: string): any {
    return {
      type,
      name,
      token,
      client: this.client,
      views: this.#views,
      clock: this.clock,
      events: { record: (event: Recorded) => this.#record(event) },
      random: { next: () => this.#next(), uuid: () => String(this.#next()) },
      turn: { afterThisTurn: (fn: () => void) => this.#turn.push(fn) },
      directory: { ref: (_: string, bidder: string) => this.#ref(bidder) },
      setGuards: async (_: string, guards: Map<string, string>) => {
        for (const [guard, value] of guards) this.guards.set(guard, value);
      },
    };
  }

  #record(event: Recorded): void {
    this.events.push(event);
    this.heard(event);
  }

  #next(): number {
    this.#seed = (this.#seed * 48271) % 2147483647;
    return this.#seed / 2147483647;
  }

  #ref(name: string): any {
    const ask = (method: keyof BidderProtocol) => async (message: any) => {
      if (this.reaching) await this.reaching(name, method);
      let bidder = this.bidders.get(name);
      if (!bidder) {
        bidder = new BidderActor(this.context('bidder', name, `${name}-token`));
        this.bidders.set(name, bidder);
        await bidder.start();
      }
      if (method === 'award') this.awarded(message);
      const answer = await (bidder[method] as any)(message);
      this.answering(name, method);
      return answer;
    };
    const methods = ['assign', 'bid', 'bidWithVictims', 'explain', 'award'] as const;
    return Object.fromEntries(methods.map((method) => [method, ask(method)]));
  }

  put(type: 'pods' | 'nodes', ...objects: any[]): void {
    for (const object of objects) this.store.put(type, object);
  }

  /** Removes the pod after the next bid of the first pool, before the auctioneer receives that bid. */
  removeAfterBid(pod: string): void {
    this.answering = (bidder, method) => {
      if (bidder !== 'pool-1' || method !== 'bid') return;
      this.answering = () => {};
      this.store.remove('pods', `default/${pod}`);
    };
  }

  /** Runs all pending work without advancing the clock. */
  async settle(turns = 300): Promise<void> {
    for (let i = 0; i < turns; i++) {
      for (const fn of this.#turn.splice(0)) fn();
      await Promise.resolve();
    }
  }

  pod(name: string): any {
    return this.store.of('pods').get(`default/${name}`);
  }

  perNode(): Record<string, number> {
    const counts: Record<string, number> = {};
    for (const pod of this.store.of('pods').values()) {
      const node = pod['spec'].nodeName ?? '';
      counts[node] = (counts[node] ?? 0) + 1;
    }
    return counts;
  }
}
