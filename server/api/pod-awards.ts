/**
 * Forwards API requests to the auctioneer: placement explanations, and bindings from other schedulers, so that a single
 * actor accounts for every node's capacity.
 */
import type { PlacementExplainer, PodBinder } from '../../gateway/pod-ports.js';
import { podIdentityOf } from '../../actors/scheduler/facts/pod-identity.js';
import { podRequestOf } from '../../actors/scheduler/facts/pod-request.js';
import type { Directory } from '../../runtime/actor/actor.js';
import type { CacheEntry, ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { ResourceClient } from '../../runtime/writes/resource-client.js';
import { ConflictError } from '../../schemas/errors.js';
import type { AdmittedBinding, AuctioneerProtocol } from '../../schemas/messages/auction.js';
import type { Explanation } from '../../schemas/messages/placement.js';
import type { ObjectKey, Pod } from '../../schemas/meta/object.js';

const BUDGET_MS = 30_000;
const EXPLANATION_MS = 10_000;

export class PodAwards implements PodBinder, PlacementExplainer {
  constructor(
    private readonly directory: Directory,
    private readonly caches: ResourceCaches,
  ) {}

  /** Throws ServiceUnavailableError if no host is running the auctioneer. */
  explain(key: ObjectKey): Promise<Explanation> {
    return this.directory.ref<AuctioneerProtocol>('auctioneer', 'main').explain({ key }, EXPLANATION_MS);
  }

  /**
   * Throws ConflictError if the pod cannot be bound, was bound to another node meanwhile, or does not fit on the node.
   */
  async bind({ key, uid, object }: CacheEntry, node: string, binding: AdmittedBinding): Promise<void> {
    const pod = object as Pod;
    const about = { group: '', resource: 'pods', name: pod.metadata.name };
    const refused = findBindProblem(pod);
    if (refused) throw new ConflictError(about, refused);
    const auctioneer = this.directory.ref<AuctioneerProtocol>('auctioneer', 'main');
    const outcome = await auctioneer.bindOutside(
      { request: podRequestOf(pod), identity: podIdentityOf(pod), key, uid, node, binding },
      BUDGET_MS,
    );
    if (outcome.kind === 'refused') throw new ConflictError(about, outcome.why);
    // If an award to another node was in flight, the outcome is that award's. The cache may not show either binding
    // yet.
    const cache = await this.caches.of('pods');
    const bound = () => cache.get(key)?.object as Pod | undefined;
    if (bound()?.spec.nodeName !== node) await cache.fresh();
    const now = bound();
    if (outcome.kind === 'gone' || (now?.metadata.uid === uid && now.spec.nodeName !== node)) {
      throw new ConflictError(about, (now && findBindProblem(now)) ?? `pod ${about.name} no longer exists`);
    }
  }
}

/** For a cluster without a scheduler. As in kube-apiserver, the node need not exist or have room. */
export const createDirectBinder = (client: ResourceClient): PodBinder => ({
  async bind({ key, uid }, node, binding) {
    await client.bind(key, { ...binding, uid, node, guards: [], isAdmitted: true });
  },
});

function findBindProblem({ metadata: { name, deletionTimestamp }, spec }: Pod): string | undefined {
  if (deletionTimestamp) return `pod ${name} is being deleted, cannot be assigned to a host`;
  if (spec.nodeName) return `pod ${name} is already assigned to node ${JSON.stringify(spec.nodeName)}`;
  const { schedulingGates } = spec as { schedulingGates?: readonly unknown[] };
  return schedulingGates?.length ? `pod ${name} has non-empty .spec.schedulingGates` : undefined;
}
