/** Answers the hub's calls for bids: a server-side dry run, then the scheduler's filters over the watched cluster. */
import { MemberBidder } from '../actors/scheduler/members/member-bidder.js';
import { loadOnce } from '../actors/node-links/feeds/follow-type.js';
import type { Clock } from '../runtime/process/clock.js';
import type { Random } from '../runtime/process/random.js';
import type { CallForClusterBids, ClusterAward, ClusterBid } from '../schemas/federation/bid.js';
import { type MemberCapacity, sumCapacity } from '../schemas/federation/member-capacity.js';
import type { ResourceQuota } from '../schemas/kinds/quota/quota-usage.js';
import type { KubeObject, Node, ObjectKey, Pod } from '../schemas/meta/object.js';
import type { MemberApi } from './member-api.js';
import { isRejection, messageOf } from './work-status.js';

export class ClusterBids {
  readonly #bidder: MemberBidder;
  readonly #nodes = this.#watch<Node>('Node');
  readonly #pods = this.#watch<Pod>('Pod');
  readonly #quotas = this.#watch<ResourceQuota>('ResourceQuota');

  constructor(
    private readonly api: MemberApi,
    private readonly signal: AbortSignal,
    clock: Clock,
    random: Random,
  ) {
    this.#bidder = new MemberBidder(clock, random);
  }

  /** Rejects if the member cannot tell, which the hub treats as no answer rather than as no capacity. */
  async bid(call: CallForClusterBids): Promise<ClusterBid> {
    const [found, rejection, nodes, pods, quotas] = await Promise.all([
      this.api.get(call.manifest),
      this.#tryOut(call),
      this.#nodes(),
      this.#pods(),
      this.#quotas(),
    ]);
    const exists = found !== undefined;
    if (rejection !== undefined) return { fits: 0, reason: rejection, exists };
    const state = { nodes: [...nodes.values()], pods: [...pods.values()], quotas: [...quotas.values()] };
    return { ...this.#bidder.bid(call, state), exists };
  }

  /** Undefined if the nodes cannot be read. */
  async capacity(): Promise<MemberCapacity | undefined> {
    const nodes = await this.#nodes().catch(() => undefined);
    return nodes && sumCapacity(nodes.values());
  }

  award(award: ClusterAward): void {
    this.#bidder.award(award);
  }

  /** Returns why the member would reject the manifest. */
  async #tryOut({ manifest }: CallForClusterBids): Promise<string | undefined> {
    try {
      await this.api.apply(manifest, { dryRun: true });
    } catch (error) {
      if (isRejection(error) || messageOf(error).startsWith('no matches for kind')) return messageOf(error);
      // The namespace arrives together with the workload.
      if ((error as { code?: unknown }).code !== 404) throw error;
    }
    return undefined;
  }

  #watch<T>(kind: string): () => Promise<ReadonlyMap<ObjectKey, T>> {
    return loadOnce(async () => {
      const objects = new Map<ObjectKey, T>();
      const keep = (key: ObjectKey, object: KubeObject | undefined) => {
        if (object) objects.set(key, { ...object, metadata: { ...object.metadata, managedFields: undefined } } as T);
        else objects.delete(key);
      };
      await this.api.watch({ apiVersion: 'v1', kind }, keep, this.signal);
      return objects;
    });
  }
}
