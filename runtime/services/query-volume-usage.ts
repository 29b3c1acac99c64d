/** Asks nodes what their built-in volumes use, and checks the answers. */
import { directoryOfVolume } from '../../schemas/kinds/storage/directory-volumes.js';
import type { TrashItem } from '../../schemas/messages/deleted-volumes.js';
import type { NodeFailure } from '../../schemas/messages/node-queries.js';
import {
  type DiskAmount,
  isDiskAmount,
  type VolumeSize,
  type VolumeUsageItem,
  type VolumeUsageRequest,
} from '../../schemas/messages/volume-usage.js';
import type { PersistentVolume, PersistentVolumeClaim } from '../../schemas/meta/object.js';
import type { CacheEntry, ResourceCache } from '../views/resource-cache.js';
import type { NodeQuerier } from './node-querier.js';

export interface NodeVolumes {
  /** By volume. */
  readonly sizes: Map<string, VolumeSize>;
  readonly lost: TrashItem[];
  spare?: DiskAmount;
}

/** A claim that is bound to a built-in volume. */
export interface BuiltInClaim {
  readonly entry: CacheEntry;
  readonly volume: string;
  readonly node: string;
}

/** Bounds the memory for one node's answer. */
const ITEMS_PER_NODE_MAX = 10_000;
const TEXT_LENGTH_MAX = 300;

const isShortText = (text: unknown): boolean => typeof text === 'string' && text.length <= TEXT_LENGTH_MAX;

export function findBuiltInClaims(claims: readonly CacheEntry[], volumes: Pick<ResourceCache, 'get'>): BuiltInClaim[] {
  return claims.flatMap((entry) => {
    const { volumeName = '' } = (entry.object as PersistentVolumeClaim).spec;
    const volume = volumes.get(volumeName)?.object as PersistentVolume | undefined;
    const directory = volume?.spec.claimRef?.uid === entry.uid ? directoryOfVolume(volume) : undefined;
    // A simulated node comes before the real one that replaces it.
    return directory ? { entry, volume: volumeName, node: directory.nodes.at(-1)! } : [];
  });
}

/** `answers` lacks the nodes that have failed. Never rejects. */
export async function queryVolumeUsage(
  querier: NodeQuerier,
  nodes: readonly string[],
  request: VolumeUsageRequest,
  timeoutMs: number,
): Promise<{ answers: ReadonlyMap<string, NodeVolumes>; failures: NodeFailure[] }> {
  const answers = new Map<string, NodeVolumes>(nodes.map((node) => [node, { sizes: new Map(), lost: [] }]));
  const receive = (node: string, items: readonly VolumeUsageItem[]): void => {
    for (const item of items) addItem(answers.get(node)!, item);
  };
  const failures = await querier.queryAll(nodes, { name: 'volume-usage', request: () => request, receive }, timeoutMs);
  for (const { node } of failures) answers.delete(node);
  return { answers, failures };
}

/** Ignores the kinds of later releases. Throws for a malformed item. */
function addItem(answer: NodeVolumes, item: VolumeUsageItem): void {
  if (answer.sizes.size + answer.lost.length >= ITEMS_PER_NODE_MAX) throw new Error('the node sent too many volumes');
  if (item.kind === 'volume' && isShortText(item.volume)) answer.sizes.set(item.volume, checkSize(item.size));
  if (item.kind === 'spare' && isDiskAmount(item.spare))
    answer.spare = { bytes: item.spare.bytes, files: item.spare.files };
  if (item.kind === 'lost') answer.lost.push(checkLost(item.lost));
}

function checkSize({ used, message }: VolumeSize): VolumeSize {
  if (isDiskAmount(used) && isShortText(used.time))
    return { used: { bytes: used.bytes, files: used.files, time: used.time } };
  return { message: isShortText(message) ? message : 'the node sent an invalid size' };
}

function checkLost(item: TrashItem): TrashItem {
  const { namespace, namespaceUid = '', claim, volume, deletedAt, remainingSeconds, reason, controller = '' } = item;
  const texts = [namespace, namespaceUid, claim, volume, deletedAt, reason, controller];
  if (!texts.every(isShortText) || !Number.isFinite(remainingSeconds)) throw new Error('the node sent an invalid item');
  const { used } = checkSize(item);
  return { namespace, namespaceUid, claim, volume, deletedAt, remainingSeconds, reason, controller, used };
}
