/** `troupe machines drain`, and the moves of its flag `--move-volumes`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isEphemeral } from '../../../actors/controllers/storage/claim-note.js';
import type { ClusterClient } from '../../../client/cluster-client.js';
import { moveClaim } from '../../../features/backups/client/volumes/move-claim.js';
import { requirePolicy } from '../../../features/backups/cluster/stored-policy.js';
import { type DrainOptions, drainMachine } from '../../../fleet/maintenance/drain-machine.js';
import { directoryOfVolume } from '../../../schemas/kinds/storage/directory-volumes.js';
import {
  keyOfObject,
  type Node,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from '../../../schemas/meta/object.js';
import { evictionOf, isUnmanaged } from '../../../schemas/workloads/drain-rules.js';
import { stderr } from '../../../server/process/terminal.js';
import { activeTransfers, followTransfer } from '../../../features/backups/client/cluster/follow-request.js';
import { ignoreCodes, listItems } from '../../../features/backups/client/cluster/list-items.js';
import { type ClaimGroup, groupByPods, NodeChooser } from '../../../features/backups/client/cluster/node-chooser.js';
import { readLocalClaims } from '../../../fleet/maintenance/local-claims.js';

const BUDGET_POLL_MS = 5_000;

export async function drain(
  name: string,
  options: DrainOptions & { readonly moveVolumes?: boolean; readonly to?: string },
): Promise<void> {
  const preview: DrainOptions['preview'] = async (nodes, client) => {
    if (options.moveVolumes) stderr.line('The rehearsal does not move volumes, so it shows their pods as Pending.');
    await (await import('../../../chaos/rehearse/preview-drain.js')).previewDrain(nodes, client);
  };
  if (options.moveVolumes)
    return drainMachine(name, { ...options, preview }, (nodes, client) => prepareMoves(client, nodes, options.to));
  if (options.to !== undefined) throw new Error('--to needs --move-volumes');
  return drainMachine(name, { ...options, preview });
}

async function prepareMoves(client: ClusterClient, from: readonly string[], to?: string): Promise<() => Promise<void>> {
  const planned = await planMoves(client, from, to);
  if (planned.length > 0 && (await requirePolicy(client)).spec.suspend)
    throw new Error('volumes move through the backup target, but backups are suspended: run `troupe backup resume`');
  for (const { claims, node } of planned) stderr.line(`${claims.join(', ')} will move to node ${node}.`);
  const left = (await readLocalClaims(from, client)).filter(
    (key) => !planned.some(({ claims }) => claims.includes(key)),
  );
  if (left.length > 0)
    stderr.line(
      `Warning: these volumes will not move, as they are released, ephemeral or not built in: ${left.join(', ')}.`,
    );
  return async () => {
    // Those of an interrupted drain.
    for (const transfer of planned.length > 0 ? await activeTransfers(client) : [])
      if (transfer.status?.volumes?.some(({ oldNode }) => from.includes(oldNode ?? '')))
        await followTransfer(client, transfer);
    for (const { claims, pods, node } of await planMoves(client, from, to)) {
      await awaitBudgets(client, pods);
      await moveClaim(client, claims[0]!, node).catch((error: Error) => {
        throw new Error(`${error.message}. The machine stays cordoned: repeat the drain, or uncordon it`);
      });
    }
  };
}

async function planMoves(
  client: ClusterClient,
  from: readonly string[],
  to: string | undefined,
): Promise<(ClaimGroup & { node: string })[]> {
  const volumes = await listItems<PersistentVolume>(client, '/api/v1/persistentvolumes');
  const local = volumes.filter((volume) => directoryOfVolume(volume)?.nodes.some((name) => from.includes(name)));
  const uids = new Set(local.map(({ spec }) => spec.claimRef?.uid));
  const claims = (await listItems<PersistentVolumeClaim>(client, '/api/v1/persistentvolumeclaims')).filter(
    (claim) => uids.has(claim.metadata.uid) && !isEphemeral(claim) && !claim.metadata.deletionTimestamp,
  );
  const [nodes, pods] = [await listItems<Node>(client, '/api/v1/nodes'), await listItems<Pod>(client, '/api/v1/pods')];
  if (to !== undefined && (from.includes(to) || !nodes.some(({ metadata }) => metadata.name === to)))
    throw new Error(`--to ${to} is not a node of another machine`);
  const chooser = new NodeChooser(nodes, pods);
  return groupByPods(claims.map(keyOfObject), pods).map((group) => {
    const [bare, refusal] = [group.pods.find(isUnmanaged), `cannot move ${group.claims.join(', ')}`];
    if (bare) throw new Error(`${refusal}: no controller would replace pod ${bare.metadata.name}. Delete it first`);
    const node = to ?? chooser.choose(group, from[0], from);
    if (!node) throw new Error(`${refusal}: no other ready node in its site can run its pods. Add one, or use --to`);
    return { ...group, node };
  });
}

/** A move fails at a PodDisruptionBudget, which the pod of the previous move uses up until it is ready. */
async function awaitBudgets(client: ClusterClient, pods: readonly Pod[]): Promise<void> {
  for (const pod of pods) {
    const path = `/api/v1/namespaces/${pod.metadata.namespace}/pods/${pod.metadata.name}/eviction`;
    const tryEviction = () =>
      client
        .json('POST', path, { body: evictionOf(pod), query: { dryRun: 'All' }, retry: 'never' })
        .catch(ignoreCodes(404, 409));
    while (!(await tryEviction().then(() => true, ignoreCodes(429)))) {
      stderr.line(`  waiting for the PodDisruptionBudget of ${keyOfObject(pod)}`);
      await sleep(BUDGET_POLL_MS);
    }
  }
}
