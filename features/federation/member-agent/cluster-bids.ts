/** Answers the hub's calls for bids: a server-side dry run, then the scheduler's filters over the watched cluster. */
import { MemberBidder } from '../bidder/member-bidder.js';
import { loadOnce } from '../../../actors/node-links/feeds/follow-type.js';
import type { Clock } from '../../../runtime/process/clock.js';
import type { Random } from '../../../runtime/process/random.js';
import { StatusError } from '../../../schemas/errors.js';
import type { CallForClusterBids, ClusterAward, ClusterBid } from '../../../schemas/federation/bid.js';
import { type MemberCapacity, sumCapacity } from '../../../schemas/federation/member-capacity.js';
import { resourcesOfClass } from '../../../schemas/kinds/devices/claims-of-pod.js';
import type { ResourceQuota } from '../../../schemas/kinds/quota/quota-usage.js';
import type { KubeObject, Node, ObjectKey, Pod } from '../../../schemas/meta/object.js';
import { removalOf } from '../../../schemas/federation/work.js';
import type { MemberApi } from './member-api.js';
import { isRejection, messageOf } from './work-status.js';

export class ClusterBids {
  readonly #bidder: MemberBidder;
  readonly #nodes = this.#watch<Node>('Node');
  readonly #pods = this.#watch<Pod>('Pod');
  readonly #quotas = this.#watch<ResourceQuota>('ResourceQuota');
  readonly #classes = this.#watch<KubeObject>('DeviceClass', 'resource.k8s.io/v1');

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
    const [found, rejection, nodes, pods, quotas, deviceResources] = await Promise.all([
      this.api.get(call.manifest),
      this.#tryOut(call),
      this.#nodes(),
      this.#pods(),
      this.#quotas(),
      this.#deviceResources(call),
    ]);
    // A stopped StatefulSet may run in another member by now.
    const exists = found !== undefined && removalOf(found) !== 'Stop';
    if (rejection !== undefined) return { fits: 0, reason: rejection, exists };
    const state = { nodes: [...nodes.values()], pods: [...pods.values()], quotas: [...quotas.values()] };
    return { ...this.#bidder.bid(call, { ...state, deviceResources }), exists };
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

  /** Reads DeviceClasses only for pods with extended resources. A member may not serve them, or may forbid it. */
  async #deviceResources({ template: { spec } }: CallForClusterBids): Promise<readonly string[]> {
    const names = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].flatMap(({ resources }) =>
      Object.keys({ ...resources?.limits, ...resources?.requests }),
    );
    if (!names.some((name) => name.includes('/'))) return [];
    const classes = await this.#classes().catch((error: unknown) => {
      if (error instanceof StatusError && [403, 404].includes(error.code)) return undefined;
      throw error;
    });
    return [...(classes?.values() ?? [])].flatMap(({ metadata, spec: own }) =>
      resourcesOfClass(metadata.name, own?.extendedResourceName),
    );
  }

  #watch<T>(kind: string, apiVersion = 'v1'): () => Promise<ReadonlyMap<ObjectKey, T>> {
    return loadOnce(async () => {
      const objects = new Map<ObjectKey, T>();
      const keep = (key: ObjectKey, object: KubeObject | undefined) => {
        if (object) objects.set(key, { ...object, metadata: { ...object.metadata, managedFields: undefined } } as T);
        else objects.delete(key);
      };
      await this.api.watch({ apiVersion, kind }, keep, this.signal);
      return objects;
    });
  }
}
