/** Drains a node as `kubectl drain` does: cordons it, and evicts its pods within their disruption budgets. */
import type { Pod } from '../../schemas/meta/object.js';
import { evictionOf, hasLocalData, isUnmanaged, staysOnNode } from '../../schemas/workloads/drain-rules.js';
import { request, withQuery } from '../api/request.js';
import { isTemporary, toApiError } from '../data/live.js';
import { resourcePath, resources } from '../data/resource.js';
import { FIELD_MANAGER } from './target.js';

export interface DrainOptions {
  /** Also evicts pods that nothing would recreate. */
  readonly force: boolean;
  readonly deleteEmptyDirData: boolean;
}

export interface Eviction {
  readonly pod: Pod;
  readonly state: 'waiting' | 'blocked' | 'terminating' | 'evicted' | 'failed';
  readonly message?: string;
}

const RETRY_MS = 2000;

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

/** Resolves when every pod is gone or has failed for good. Rejects with ApiError, or when `signal` aborts. */
export async function drain(
  node: string,
  options: DrainOptions,
  report: (evictions: readonly Eviction[]) => void,
  signal: AbortSignal,
): Promise<void> {
  const podsPath = withQuery(resourcePath(resources.pods), { fieldSelector: `spec.nodeName=${node}` });
  const listPods = async (): Promise<Pod[]> => (await request<{ items: Pod[] }>(podsPath, { signal })).items;
  const nodePath = `${resourcePath(resources.nodes, undefined, node)}?fieldManager=${FIELD_MANAGER}`;
  await request(nodePath, { method: 'PATCH', body: { spec: { unschedulable: true } }, signal });

  const pods = (await listPods()).filter((pod) => !staysOnNode(pod));
  const blocker = drainBlocker(pods, options);
  if (blocker) throw new Error(`The node is cordoned, but its pods have changed. ${blocker}`);
  let evictions = pods.map((pod): Eviction => ({ pod, state: 'waiting' }));
  report(evictions);
  while (evictions.some(({ state }) => state !== 'evicted' && state !== 'failed')) {
    for (const [index, { pod, state }] of evictions.entries())
      if (state === 'waiting' || state === 'blocked')
        report((evictions = evictions.with(index, await evict(pod, signal))));
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    signal.throwIfAborted();
    const remaining = await listPods().catch((error: unknown) => {
      if (toApiError(error).code === 403) throw error;
      return pods;
    });
    const uids = new Set(remaining.map(({ metadata }) => metadata.uid));
    evictions = evictions.map((each) => (uids.has(each.pod.metadata.uid) ? each : { pod: each.pod, state: 'evicted' }));
    report(evictions);
  }
}
