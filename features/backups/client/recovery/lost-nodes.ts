/** Finds out which nodes of a restored cluster still exist, and removes the others. */
import { type ClusterClient, ServerError } from '../../../../client/cluster-client.js';
import { listAll } from '../../../../client/list-all.js';
import { retryRequests } from '../../../../client/retry-requests.js';
import { ForegroundClock, sleep } from '../../../../runtime/process/clock.js';
import type { Node } from '../../../../schemas/meta/object.js';

export const NODES = '/api/v1/nodes';
const clock = new ForegroundClock();
const POLL_MS = 1_000;
const PROBE_MS = 5_000;
/** Much longer than the default of --node-monitor-grace-period. */
const STALE_READY_MS = 300_000;

/** Also deletes its pods at once, so that StatefulSets replace them. Idempotent. */
export async function removeNode(client: ClusterClient, name: string): Promise<void> {
  const remove = (where: string, body?: object) =>
    client.json('DELETE', where, { body }).catch((error: unknown) => {
      if (!(error instanceof ServerError && [404, 409].includes(error.status.code ?? 0))) throw error;
    });
  await remove(`${NODES}/${name}`);
  for (const { metadata } of await listAll(client, `/api/v1/pods?fieldSelector=spec.nodeName%3D${name}`))
    await remove(`/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`, {
      gracePeriodSeconds: 0,
      preconditions: { uid: metadata.uid },
    });
}

/**
 * Returns the nodes that have not responded by `deadlineMs`, a time of `Clock.monotonic`. A restored Node is Ready as
 * it was in the backup, so that proves nothing; but none is given up while it is Ready.
 */
export async function awaitNodes(
  client: ClusterClient,
  names: readonly string[],
  deadlineMs: number,
): Promise<string[]> {
  const silent = new Set(names);
  const lastMs = Math.max(deadlineMs, clock.monotonic()) + STALE_READY_MS;
  for (; ; await sleep(clock, POLL_MS)) {
    const ready = (await retryRequests(() => listAll<Node>(client, NODES)))
      .filter(({ status }) => status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True'))
      .map(({ metadata }) => metadata.name)
      .filter((name) => silent.has(name));
    const probe = async (name: string) => {
      await client.json('GET', `${NODES}/${name}/proxy/stats/summary`, { silenceMs: PROBE_MS, retry: 'never' });
      silent.delete(name);
    };
    await Promise.allSettled(ready.map(probe));
    if (silent.size === 0 || (clock.monotonic() >= deadlineMs && ready.length === 0)) return [...silent];
    if (clock.monotonic() > lastMs)
      throw new Error(
        `node ${ready[0]} is Ready but does not respond: if it is lost, delete its Node, and repeat this command`,
      );
  }
}
