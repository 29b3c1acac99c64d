/** Cordons nodes and evicts their pods, as `kubectl drain` does. */
import type { ClusterClient } from '../../client/cluster-client.js';
import { hasCode, ignoring } from '../../client/server-error.js';
import { Pending, type Wait, waitFor } from '../../client/wait-for.js';
import { controllerOf, keyOfObject, type Pod } from '../../schemas/meta/object.js';
import { evictionOf, hasFinished, staysOnNode } from '../../schemas/workloads/drain-rules.js';
import type { Progress } from '../../server/process/progress.js';

const pollIntervalMs = 500;
const reportIntervalMs = 10_000;

export async function setCordoned(nodes: readonly string[], isOn: boolean, client: ClusterClient): Promise<void> {
  const call = { body: { spec: { unschedulable: isOn || null } }, contentType: 'application/merge-patch+json' };
  for (const node of nodes) await client.json('PATCH', `/api/v1/nodes/${node}`, call).catch(ignoring(404));
}

/** Finished pods are kept, with their logs: they do not keep the machine from shutting down. */
export async function podsToEvict(nodes: readonly string[], client: ClusterClient): Promise<readonly Pod[]> {
  const listPods = (node: string) => client.list<Pod>('/api/v1/pods', { fieldSelector: `spec.nodeName=${node}` });
  return (await Promise.all(nodes.map(listPods))).flat().filter((pod) => !staysOnNode(pod) && !hasFinished(pod));
}

/** Respects PodDisruptionBudgets, so it may wait as long as replacement pods take to become ready. */
export async function evictAllPods(nodes: readonly string[], client: ClusterClient, progress: Progress): Promise<void> {
  const wait: Wait = {
    deadlineMs: Infinity,
    intervalMs: pollIntervalMs,
    quietMs: reportIntervalMs,
    onProgress: (reason) => progress.print(`  waiting for ${reason}`),
  };
  await waitFor(wait, async () => {
    const left = await podsToEvict(nodes, client);
    if (left.length === 0) return undefined;
    let reason = 'terminating';
    for (const pod of left.filter(({ metadata }) => metadata.deletionTimestamp === undefined))
      await evict(pod, client).catch((error: Error) => {
        if (!hasCode(error, 429)) throw error;
        reason = error.status.message ?? reason;
      });
    return new Pending(`${left.map(keyOfObject).join(', ')} (${reason})`);
  });
}

/**
 * For nodes that have been removed for good. The garbage collector would wait a minute for them to register again. Only
 * pods of ReplicaSets are deleted, because the others may not run twice.
 */
export async function replaceReplicas(nodes: readonly string[], client: ClusterClient): Promise<void> {
  for (const pod of await podsToEvict(nodes, client)) {
    if (controllerOf(pod)?.kind !== 'ReplicaSet') continue;
    await client.remove(`/api/v1/namespaces/${pod.metadata.namespace}/pods/${pod.metadata.name}`);
  }
}

async function evict(pod: Pod, client: ClusterClient): Promise<void> {
  const path = `/api/v1/namespaces/${pod.metadata.namespace}/pods/${pod.metadata.name}/eviction`;
  // After a conflict, the next list shows whether the pod was replaced.
  await client.json('POST', path, { body: evictionOf(pod), retry: 'never' }).catch(ignoring(404, 409));
}
