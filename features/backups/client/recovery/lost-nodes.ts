/** Finds out which nodes of a restored cluster still exist, and removes the others. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { ignoring } from '../../../../client/server-error.js';
import { Pending, waitFor } from '../../../../client/wait-for.js';
import { ForegroundClock } from '../../../../runtime/process/clock.js';
import type { Node } from '../../../../schemas/meta/object.js';
import { listItems } from '../cluster/list-items.js';

export const NODES = '/api/v1/nodes';
const POLL_MS = 1_000;
const PROBE_MS = 5_000;
/** Much longer than the default of --node-monitor-grace-period. */
const STALE_READY_MS = 300_000;

/** Also deletes its pods at once, so that StatefulSets replace them. Idempotent. */
export async function removeNode(client: ClusterClient, name: string): Promise<void> {
  await client.remove(`${NODES}/${name}`).catch(ignoring(409));
  for (const { metadata } of await client.list(`/api/v1/pods?fieldSelector=spec.nodeName%3D${name}`))
    await client.remove(`/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`, {
      gracePeriodSeconds: 0,
      preconditions: { uid: metadata.uid },
    });
}

/**
 * Returns the nodes that have not responded within `waitMs`. A restored Node is Ready as
 * it was in the backup, so that proves nothing; but none is given up while it is Ready.
 */
export async function awaitNodes(client: ClusterClient, names: readonly string[], waitMs: number): Promise<string[]> {
  const silent = new Set(names);
  const clock = new ForegroundClock();
  const giveUpMs = clock.monotonic() + waitMs;
  const probe = async (name: string): Promise<void> => {
    await client.json('GET', `${NODES}/${name}/proxy/stats/summary`, { silenceMs: PROBE_MS, retry: 'never' });
    silent.delete(name);
  };
  const timeoutMessage = (name: string): string =>
    `node ${name} is Ready but does not respond: if it is lost, delete its Node, and repeat this command`;
  const deadlineMs = Math.max(waitMs, 0) + STALE_READY_MS;
  return waitFor({ deadlineMs, intervalMs: POLL_MS, timeoutMessage, clock }, async () => {
    const ready = (await listItems<Node>(client, NODES))
      .filter(({ status }) => status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True'))
      .map(({ metadata }) => metadata.name)
      .filter((name) => silent.has(name));
    await Promise.allSettled(ready.map(probe));
    const isDecided = silent.size === 0 || (clock.monotonic() >= giveUpMs && ready.length === 0);
    return isDecided ? [...silent] : new Pending(ready[0]);
  });
}
