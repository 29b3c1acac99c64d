/** Cordons nodes and evicts their pods, as `kubectl drain` does. */
import { setTimeout as pause } from 'node:timers/promises';
import { type ClusterClient, ServerError } from '../../client/cluster-client.js';
import { controllerOf, keyOfObject, type Pod } from '../../schemas/meta/object.js';
import { evictionOf, hasFinished, staysOnNode } from '../../schemas/workloads/drain-rules.js';
import type { Progress } from '../../server/process/progress.js';

const pollIntervalMs = 500;
const reportIntervalMs = 10_000;

export async function setCordoned(nodes: readonly string[], isOn: boolean, client: ClusterClient): Promise<void> {
  const call = { body: { spec: { unschedulable: isOn || null } }, contentType: 'application/merge-patch+json' };
  for (const node of nodes) await client.json('PATCH', `/api/v1/nodes/${node}`, call).catch(ignoreNotFound);
}

/** Finished pods are kept, with their logs: they do not keep the machine from shutting down. */
export async function podsToEvict(nodes: readonly string[], client: ClusterClient): Promise<readonly Pod[]> {
  const listPods = (node: string) =>
    client.get<{ items: readonly Pod[] }>('/api/v1/pods', { fieldSelector: `spec.nodeName=${node}` });
  return (await Promise.all(nodes.map(listPods)))
    .flatMap(({ items }) => items)
    .filter((pod) => !staysOnNode(pod) && !hasFinished(pod));
}

/** Respects PodDisruptionBudgets, so it may wait as long as replacement pods take to become ready. */
export async function evictAllPods(nodes: readonly string[], client: ClusterClient, progress: Progress): Promise<void> {
  for (let reportedMs = Date.now(); ; await pause(pollIntervalMs)) {
    const left = await podsToEvict(nodes, client);
    if (left.length === 0) return;
    let reason = 'terminating';
    for (const pod of left.filter(({ metadata }) => metadata.deletionTimestamp === undefined))
      await evict(pod, client).catch((error: Error) => {
        if (!(error instanceof ServerError) || error.status.code !== 429) throw error;
        reason = error.status.message ?? reason;
      });
    if (Date.now() - reportedMs < reportIntervalMs) continue;
    reportedMs = Date.now();
    progress.print(`  waiting for ${left.map(keyOfObject).join(', ')} (${reason})`);
  }
}

/**
 * For nodes that have been removed for good. The garbage collector would wait a minute for them to register again. Only
 * pods of ReplicaSets are deleted, because the others may not run twice.
 */
export async function replaceReplicas(nodes: readonly string[], client: ClusterClient): Promise<void> {
  for (const pod of await podsToEvict(nodes, client)) {
    if (controllerOf(pod)?.kind !== 'ReplicaSet') continue;
    await client
      .json('DELETE', `/api/v1/namespaces/${pod.metadata.namespace}/pods/${pod.metadata.name}`)
      .catch(ignoreNotFound);
  }
}

async function evict(pod: Pod, client: ClusterClient): Promise<void> {
  const path = `/api/v1/namespaces/${pod.metadata.namespace}/pods/${pod.metadata.name}/eviction`;
  await client.json('POST', path, { body: evictionOf(pod), retry: 'never' }).catch((error: unknown) => {
    // After a conflict, the next list shows whether the pod was replaced.
    if (!(error instanceof ServerError) || error.status.code !== 409) ignoreNotFound(error);
  });
}

function ignoreNotFound(error: unknown): void {
  if (!(error instanceof ServerError) || error.status.code !== 404) throw error;
}
