/** Decides what a VolumeTransfer copies, and to where. Pure. Throws BackupError for one that cannot be done safely. */
import { detailsOf } from '../../../actors/controllers/storage/claim-note.js';
import { placementOf } from '../../../actors/controllers/workloads/placement.js';
import { isHostPathRecord } from '../../../schemas/backups/host-paths.js';
import { findById } from '../../../schemas/backups/snapshot-order.js';
import { type ClaimDetails, findSnapshot, type VolumeSnapshot } from '../../../schemas/backups/volume-backup.js';
import {
  TRANSFER_CLAIMS_MAX,
  type TransferClaim,
  type TransferVolume,
  type VolumeTransfer,
} from '../../../schemas/backups/volume-transfer.js';
import { controllerOf, keyOf, type ObjectKey, type Pod, splitKey } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { BackupError } from './backup-error.js';
import { policyOf, siteLimitOf } from './backup-target.js';
import {
  type BackupViews,
  isLost,
  isReady,
  itemsOf,
  type LocalVolume,
  locate,
  podsOf,
  withSiblings,
} from './backup-views.js';
import { isReachable } from '../../../schemas/meta/node-terms.js';
import { assertSupported } from './node-jobs.js';

interface TransferPlan {
  readonly node: string;
  readonly volumes: readonly TransferVolume[];
}

export function planTransfer(views: BackupViews, transfer: VolumeTransfer): TransferPlan {
  const { metadata, spec } = transfer;
  const named = spec.claims.map(({ name }) => keyOf(metadata.namespace, name));
  const siblings = withSiblings(views, named).filter(
    (key) => !named.includes(key) && typeof locate(views, key) !== 'string',
  );
  for (const key of [...named, ...siblings])
    for (const { metadata: other, status } of views.transfers.by('claim', key))
      if (['Copying', 'Stopping', 'Switching'].includes(status?.phase ?? ''))
        throw new BackupError(`the VolumeTransfer ${other.name} is changing claim ${key}: wait for it, or delete it`);
  return spec.action === 'Move'
    ? planMove(views, [...named, ...siblings], spec.node!)
    : planRestore(views, transfer, siblings);
}

function planMove(views: BackupViews, claims: readonly ObjectKey[], node: string): TransferPlan {
  assertReady(views, node);
  const volumes = claims.map((key) => existingVolume(views, key)).filter(({ oldNode }) => oldNode !== node);
  if (volumes.length === 0) return { node, volumes };
  if (volumes.length > TRANSFER_CLAIMS_MAX)
    throw new BackupError(`more than ${TRANSFER_CLAIMS_MAX} claims share these pods`);
  for (const name of [node, ...volumes.map(({ oldNode }) => oldNode!)]) {
    assertReady(views, name, ': if it is lost, use `troupe volume restore --node`');
    const site = siteLimitOf(views, name);
    if (site?.exclude)
      throw new BackupError(`a move goes through the backup target, from which the site ${site.name} is excluded`);
  }
  const target = views.nodes.get(node)!;
  if (target.unschedulable) throw new BackupError(`node ${node} is cordoned: uncordon it, or choose another node`);
  for (const key of withSiblings(views, claims).filter((one) => !claims.includes(one))) {
    const { nodeAffinity, hostPath } = views.volumes.get(views.claims.get(key)?.spec.volumeName ?? '')?.spec ?? {};
    if (hostPath || !isReachable(nodeAffinity?.required?.nodeSelectorTerms, target))
      throw new BackupError(`the same pods need claim ${key}, whose volume is not built in and cannot move`);
  }
  for (const pod of podsOf(views, claims).filter(({ metadata }) => !metadata.deletionTimestamp)) {
    if (pod.spec.nodeName) assertReplaceable(pod);
    if (!placementOf({ spec: { ...pod.spec, nodeName: undefined } }, target).starts)
      throw new BackupError(
        `pod ${pod.metadata.name} cannot run on node ${node}: change its node selector, affinity or tolerations first`,
      );
  }
  return { node, volumes };
}

function planRestore(views: BackupViews, transfer: VolumeTransfer, siblings: readonly ObjectKey[]): TransferPlan {
  const volumes = transfer.spec.claims.map((claim, i) => restoredVolume(views, transfer, claim, i));
  const isAlive = (name: string | undefined): name is string => name !== undefined && !isLost(views.nodes.get(name));
  const nodeOf = (key: ObjectKey) => (locate(views, key) as LocalVolume).node;
  const oldNodes = volumes.map(({ oldNode }) => oldNode).filter(isAlive);
  const candidates = [
    [...oldNodes, ...siblings.map(nodeOf).filter(isAlive)],
    volumes
      .map(({ snapshot }) => snapshot?.node)
      .filter(isAlive)
      .slice(0, 1),
    itemsOf(views.nodes)
      .filter(isReady)
      .map(({ name }) => name),
  ].find((names) => names.length > 0);
  if (!transfer.spec.node && new Set(candidates).size !== 1)
    throw new BackupError(
      oldNodes.length > 1
        ? 'the claims are on different nodes: restore them one by one'
        : 'the node of the backup is gone: choose another one with --node',
    );
  const node = transfer.spec.node ?? candidates![0]!;
  for (const name of oldNodes)
    assertReady(
      views,
      name,
      `, and may still write: if it is off, first run \`troupe machines release ${name}\`, or \`troupe machines remove ${name}\` if it is lost for good`,
    );
  assertReady(views, node);
  const apart = siblings.find((key) => isAlive(nodeOf(key)) && nodeOf(key) !== node);
  if (apart)
    throw new BackupError(`the same pods need claim ${apart}, which is on node ${nodeOf(apart)}: restore it too`);
  return { node, volumes };
}

function restoredVolume(
  views: BackupViews,
  { metadata: { namespace, uid }, spec: { at } }: VolumeTransfer,
  { name, from, empty, snapshot: id }: TransferClaim,
  index: number,
): Omit<TransferVolume, 'snapshot'> & { readonly snapshot: VolumeSnapshot | undefined } {
  const [key, source] = [keyOf(namespace, name), keyOf(namespace, from ?? name)];
  // Otherwise a claim would show a host path to those whom admission keeps from it.
  if (isHostPathRecord(from ?? name))
    throw new BackupError(`${source} is the backup of a host path: use \`troupe restore --namespace --host-path\``);
  const snapshot = empty ? undefined : chooseSnapshot(views, source, at, id);
  if (snapshot?.method === 'Command' && !from)
    throw new BackupError(
      `the backup of ${key} is the output of a command: restore it into another claim with --as, or read it with \`troupe backup dump\``,
    );
  const claim = views.claims.get(key);
  if (claim && from) throw new BackupError(`claim ${key} already exists: choose another name for the copy`);
  if (claim && !claim.spec.volumeName)
    throw new BackupError(`claim ${key} has no volume yet: start its pod or delete the claim, and repeat the restore`);
  if (claim) return { ...existingVolume(views, key), snapshot };
  const details = views.records.get(source)?.status?.claim;
  if (!details) throw new BackupError(`claim ${key} does not exist`);
  return { claim: name, volume: `pvc-${uid}-${index}`, details: from ? asCopy(details) : details, snapshot };
}

/** With the original's labels, its stack or release would take the copy for its own. */
const asCopy = (details: ClaimDetails): ClaimDetails => ({ ...details, metadata: {} });

function chooseSnapshot(views: BackupViews, claim: ObjectKey, at: string | undefined, id?: string): VolumeSnapshot {
  const { targetId } = policyOf(views).spec;
  const { snapshots = [], message } = views.records.get(claim)?.status ?? {};
  const usable = snapshots.filter((one) => one.targetId === targetId);
  const atMs = at === undefined ? undefined : parseTime(at);
  const found = id === undefined ? findSnapshot(usable, atMs) : findById(usable, id);
  if (found) return found;
  if (id !== undefined)
    throw new BackupError(`claim ${claim} has no snapshot ${id}: see \`troupe backup list ${claim}\``);
  const cause = usable[0] ? `the oldest is from ${usable[0].time}` : (message ?? 'see `troupe backup list`');
  throw new BackupError(`claim ${claim} has no backup${at ? ` from ${at} or earlier` : ''}: ${cause}`);
}

function existingVolume(views: BackupViews, key: ObjectKey): TransferVolume {
  const found = views.claims.get(key)?.metadata.deletionTimestamp ? 'it is being deleted' : locate(views, key);
  if (typeof found === 'string') throw new BackupError(`cannot use claim ${key}: ${found}`);
  return {
    claim: splitKey(key).name,
    volume: found.volume.metadata.name,
    oldNode: found.node,
    details: detailsOf(found.volume),
  };
}

function assertReady({ nodes }: BackupViews, name: string, fix = ''): void {
  if (!isReady(nodes.get(name)))
    throw new BackupError(`node ${name} ${nodes.get(name) ? 'is not ready' : 'does not exist'}${fix}`);
  assertSupported(nodes, name);
}

export function assertReplaceable(pod: Pod): void {
  if (!controllerOf(pod))
    throw new BackupError(
      `pod ${pod.metadata.name} uses the claim, and no controller would replace it: delete it first`,
    );
}
