/** Drains a node as `kubectl drain` does: cordons it, and evicts its pods within their disruption budgets. */
import { keyOfObject, type Node, type Pod } from '../../schemas/meta/object.js';
import { evictionOf, hasLocalData, isUnmanaged, staysOnNode } from '../../schemas/workloads/drain-rules.js';
import { request, withQuery } from '../api/request.js';
import { isTemporary, toApiError } from '../data/live.js';
import { resourcePath, resources } from '../data/resource.js';
import { patchSpec } from './change-object.js';

export interface DrainOptions {
  /** Also evicts pods that nothing would recreate. */
  readonly force: boolean;
  readonly deleteEmptyDirData: boolean;
}

/** What the user has seen and confirmed. */
export interface DrainPlan {
  readonly node: string;
  readonly nodeUid: string;
  /** The UIDs of the pods that the user was shown. Only these may lose data, or go without a replacement. */
  readonly shownPods: ReadonlySet<string>;
}

export interface Eviction {
  readonly pod: Pod;
  readonly state: 'waiting' | 'blocked' | 'terminating' | 'evicted' | 'failed';
  readonly message?: string;
}

export const PODS_PER_NODE_MAX = 5_000;
const RETRY_MS = 2000;

/** Returns why the node cannot count as drained, whatever its pods. */
export function findNodeChange({ metadata, spec }: Node, { nodeUid }: DrainPlan): string | undefined {
  if (metadata.uid !== nodeUid) return 'The node was replaced by another one with the same name.';
  return spec?.unschedulable ? undefined : 'The node is no longer cordoned, so it can get new pods.';
}

export function drainBlocker(pods: readonly Pod[], { force, deleteEmptyDirData }: DrainOptions): string | undefined {
  if (!force && pods.some(isUnmanaged)) return 'Confirm that pods without a controller may be deleted.';
  if (!deleteEmptyDirData && pods.some(hasLocalData))
    return 'Confirm that ephemeral volumes and emptyDir data may be deleted.';
  return undefined;
}

async function evict(pod: Pod, signal: AbortSignal): Promise<Eviction> {
  const { name, namespace } = pod.metadata;
  const body = evictionOf(pod);
  try {
    await request(resourcePath(resources.pods, namespace, name, 'eviction'), {
      method: 'POST',
      isRepeatable: true,
      body,
      signal,
    });
    return { pod, state: 'terminating' };
  } catch (cause) {
    signal.throwIfAborted();
    const error = toApiError(cause);
    // The pod is gone or has changed; the next list shows which.
    if (error.code === 404 || error.code === 409) return { pod, state: 'waiting' };
    const message = error.status.details?.causes?.[0]?.message ?? error.message;
    // A 500 is permanent: the pod has several budgets.
    const mayPass = (isTemporary(error) && error.code !== 500) || error.code === 401;
    return { pod, state: mayPass ? 'blocked' : 'failed', message };
  }
}

/**
 * Resolves when every pod is gone or has failed for good. Rejects with ApiError, if someone uncordons the node, or when
 * `signal` aborts.
 */
export async function drain(
  plan: DrainPlan,
  report: (evictions: readonly Eviction[]) => void,
  signal: AbortSignal,
): Promise<void> {
  const podsPath = withQuery(resourcePath(resources.pods), { fieldSelector: `spec.nodeName=${plan.node}` });
  const listPods = async (): Promise<Pod[]> => (await request<{ items: Pod[] }>(podsPath, { signal })).items;
  await patchSpec(resources.nodes, { name: plan.node, uid: plan.nodeUid }, { unschedulable: true });

  const pods = (await listPods()).filter((pod) => !staysOnNode(pod));
  const unseen = pods.find((pod) => !plan.shownPods.has(pod.metadata.uid) && (isUnmanaged(pod) || hasLocalData(pod)));
  if (unseen)
    throw new Error(
      `The node is cordoned, but it got the pod ${keyOfObject(unseen)}, which would lose its data or not be replaced. Drain the node again to confirm that.`,
    );
  let evictions = pods.map((pod): Eviction => ({ pod, state: 'waiting' }));
  report(evictions);
  while (evictions.some(({ state }) => state !== 'evicted' && state !== 'failed')) {
    for (const [index, { pod, state }] of evictions.entries())
      if (state === 'waiting' || state === 'blocked')
        report((evictions = evictions.with(index, await evict(pod, signal))));
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    signal.throwIfAborted();
    const remaining = (await listPods().catch(ignoreOutage)) ?? pods;
    const uids = new Set(remaining.map(({ metadata }) => metadata.uid));
    evictions = evictions.map((each) => (uids.has(each.pod.metadata.uid) ? each : { pod: each.pod, state: 'evicted' }));
    report(evictions);
    await assertStillCordoned(plan, signal);
  }
}

async function assertStillCordoned(plan: DrainPlan, signal: AbortSignal): Promise<void> {
  const node = await request<Node>(resourcePath(resources.nodes, undefined, plan.node), { signal }).catch(ignoreOutage);
  const change = node && findNodeChange(node, plan);
  if (change !== undefined) throw new Error(change);
}

/** A drain outlasts an outage of the API, and a session that has to be renewed. */
function ignoreOutage(error: unknown): undefined {
  if ([403, 404].includes(toApiError(error).code)) throw error;
  return undefined;
}
