/** Commits an agent's reports about its pods: their status, and that a pod has been fully removed. */
import type { ActorContext } from '../../runtime/actor/actor.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import {
  ForbiddenError,
  InternalError,
  NotFoundError,
  ServiceUnavailableError,
  StatusError,
} from '../../schemas/errors.js';
import type { AuctioneerProtocol } from '../../schemas/messages/auction.js';
import type { NodeUpProtocol, PodReport, ReportOutcome } from '../../schemas/messages/node-link.js';
import { mergePodStatus } from '../../schemas/messages/pod-status-merge.js';
import { keyOf, splitKey, type ObjectKey, type Pod } from '../../schemas/meta/object.js';
import { aboutObject, checkBound } from './agent-bounds.js';
import type { PodsByNode } from './pods-by-node.js';
import type { ReportOrder } from './report-order.js';
import type { ResourceCache } from '../../runtime/views/resource-cache.js';
import { stackOf } from '../../schemas/stacks/stack-labels.js';
import { recordDataNode } from './record-data-node.js';
import { hasCompleted } from '../../health/container-health.js';
import { runsOnce } from '../../schemas/stacks/pod-settings.js';

/** Shorter than the agent's timeout for a report. */
const TAKE_BACK_MS = 8_000;

export class PodReports {
  #stopped = false;

  constructor(
    private readonly self: ActorContext,
    private readonly pods: PodsByNode,
    private readonly order: ReportOrder,
    private readonly caches: Pick<ResourceCaches, 'of'>,
  ) {}

  stop(): void {
    this.#stopped = true;
  }

  async report({
    reports,
    serial,
    storeGeneration = 0,
  }: Parameters<NodeUpProtocol['report']>[0]): Promise<{ outcomes: ReportOutcome[] }> {
    await this.#waitForGeneration(storeGeneration);
    const isNewest = this.order.begin(serial, reports);
    return { outcomes: await Promise.all(reports.map((report) => this.#commit(report, isNewest))) };
  }

  /**
   * Waits for the cache to reach the agent's store generation. A cache from before the store lost writes still shows
   * the lost binds and statuses, so nothing would be restored.
   */
  async #waitForGeneration(storeGeneration: number): Promise<void> {
    const cache = await this.pods.cache();
    if (cache.storeGeneration < storeGeneration) await cache.fresh();
    if (cache.storeGeneration < storeGeneration)
      throw new ServiceUnavailableError('the pod cache has not caught up with the current store generation yet');
  }

  async #commit(report: PodReport, isNewest: () => boolean): Promise<ReportOutcome> {
    try {
      // Read first: if the pod still exists afterwards, this is not the UID of a later namespace with the same name.
      const namespaceUid = report.wantsNamespaceUid && (await this.#namespaceUidOf(report.namespace));
      await this.#write(report, isNewest);
      return namespaceUid && isNewest() ? { kind: 'ok', namespaceUid } : { kind: 'ok' };
    } catch (error) {
      if (error instanceof NotFoundError || (error instanceof StatusError && error.code === 404))
        return { kind: 'gone' };
      const known = error instanceof StatusError ? error : new InternalError((error as Error).message);
      const { code, reason, message, details } = known;
      return { kind: 'refused', code, reason, message, ...(details ? { details } : {}) };
    }
  }

  async #namespaceUidOf(name: string): Promise<string | undefined> {
    const cache = await this.caches.of('namespaces');
    const cached = cache.get(name);
    if (!cached || cached.ties.deletionTimestamp) await cache.fresh();
    return cache.get(name)?.uid;
  }

  async #write(
    { namespace, name, uid, status, hasUnclaimedVolumes }: PodReport,
    isNewest: () => boolean,
  ): Promise<void> {
    const key = keyOf(namespace, name);
    let isUnbound = false;
    let stored: Pod | undefined;
    const write = () =>
      this.self.client.updateStatus<Pod>('pods', key, uid, (pod) => {
        if (this.#stopped)
          throw new ServiceUnavailableError(`the node link of ${this.self.name} has moved to another host`);
        stored = pod;
        isUnbound = !pod.spec.nodeName;
        checkBound(pod.spec.nodeName, this.self.name, name);
        return isNewest() ? mergePodStatus(pod, status) : undefined;
      });
    if (isNewest()) await this.#restoreLostBind(key, uid);
    await write().catch(async (error: unknown) => {
      if (!isUnbound || !isNewest()) throw error;
      // The cache still showed a bind that the store has lost. Retry, since a rejection makes the agent stop the pod.
      await (await this.pods.cache()).fresh();
      await this.#restoreLostBind(key, uid);
      await write();
    });
    if (stored && stackOf(stored) !== undefined && status.phase === 'Running')
      await recordDataNode(this.self.client, stored, hasUnclaimedVolumes === true);
    if (stored && runsOnce(stored) && hasCompleted(status) && isNewest())
      await (await import('./record-completion.js')).recordCompletion(this.self.client, stored);
  }

  /**
   * Restores a lost bind. If the agent runs a pod that the store shows as unbound, the store has lost its latest
   * writes, and the pod is bound to this node again. Throws StatusError if that is not possible.
   */
  async #restoreLostBind(key: ObjectKey, uid: string): Promise<void> {
    const cache = await this.pods.cache();
    if (cache.storeGeneration === 0 || !(await this.#isUnbound(cache, key, uid))) return;
    const auctioneer = this.self.directory.ref<AuctioneerProtocol>('auctioneer', 'main');
    const { storeGeneration } = cache;
    const outcome = await auctioneer.takeBack({ key, uid, node: this.self.name, storeGeneration }, TAKE_BACK_MS);
    if (outcome.kind === 'refused') throw new ForbiddenError(aboutObject('pods', splitKey(key).name), outcome.why);
    if (outcome.kind === 'bound') await cache.fresh();
  }

  /** An unbound pod is on no node's route, so the cache may lack it. */
  async #isUnbound(cache: ResourceCache, key: ObjectKey, uid: string): Promise<boolean> {
    const entry = cache.get(key);
    if (entry) return entry.uid === uid && !entry.fields?.['spec.nodeName'];
    const pod = (await this.self.client.read('pods', key))?.object as Pod | undefined;
    return pod?.metadata.uid === uid && !pod.spec.nodeName;
  }

  /** Deletes a pod from the API once nothing of it remains on the machine. Idempotent. */
  async deleteRemovedPod({ namespace, name, uid }: Parameters<NodeUpProtocol['podGone']>[0]): Promise<void> {
    const key = keyOf(namespace, name);
    const cache = await this.pods.cache();
    if (cache.get(key)?.uid !== uid) await cache.fresh();
    const entry = cache.get(key);
    if (entry?.uid !== uid) return; // Already deleted, or replaced by a pod with the same name.
    checkBound(entry.fields?.['spec.nodeName'], this.self.name, name);
    try {
      await this.self.client.delete('pods', key, { gracePeriodSeconds: 0, preconditions: { uid } });
    } catch (error) {
      if (!(error instanceof StatusError) || (error.code !== 404 && error.code !== 409)) throw error;
    }
  }
}
