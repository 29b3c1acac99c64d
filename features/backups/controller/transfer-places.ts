/** Decides whether a VolumeTransfer may begin, so that no namespace or node can keep the others waiting. Pure. */
import { hasEnded } from '../../../schemas/backups/backup.js';
import type { VolumeTransfer } from '../../../schemas/backups/volume-transfer.js';
import { isHeldByOther, type Parties } from './parties.js';

interface Limits {
  readonly total: number;
  readonly perNamespace: number;
}

/** These bound the load on the target. */
const COPYING: Limits = { total: 8, perNamespace: 4 };
/**
 * In any phase, a transfer takes one of the controller's workers, and a place in its nodes' tables of jobs. A pod's grace
 * period can make it last as long as its owner likes.
 */
const UNDER_WAY: Limits = { total: 32, perNamespace: 12 };

/** `planned` has its nodes and volumes in its status. */
export function hasPlace(all: readonly VolumeTransfer[], planned: VolumeTransfer): boolean {
  const underWay = all.filter((one) => one.status?.phase && !hasEnded(one));
  const copying = underWay.filter(({ status }) => status?.phase === 'Copying');
  return fits(copying, planned, COPYING) && fits(underWay, planned, UNDER_WAY);
}

function fits(transfers: readonly VolumeTransfer[], planned: VolumeTransfer, limits: Limits): boolean {
  const [holders, waiter] = [transfers.map(partiesOf), partiesOf(planned)];
  if (holders.filter(({ namespace }) => namespace === waiter.namespace).length >= limits.perNamespace) return false;
  return holders.length < limits.total || isHeldByOther(holders, waiter);
}

function partiesOf({ metadata, status }: VolumeTransfer): Parties {
  const nodes = [status?.node, ...(status?.volumes ?? []).map(({ oldNode }) => oldNode)];
  return { namespace: metadata.namespace!, nodes: nodes.filter((node) => node !== undefined) };
}
