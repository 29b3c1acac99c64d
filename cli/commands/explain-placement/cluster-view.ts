/** Formats the placement of a workload among clusters as text. */
import type { RecordedAuction, Share } from '../../../schemas/federation/allocation.js';
import { columnsOf } from '../../../server/process/table.js';
import type { ClusterPlacement } from './cluster-placement.js';
import { indented } from './placement-view.js';

const MODES = {
  Duplicate: 'each selected cluster runs all replicas, so there is no auction',
  Divide: 'the replicas are divided among the clusters',
  Whole: 'one cluster runs it, until that cluster is fenced',
};

export function clusterLines({ workload, placement, mode, message, clusters, auction }: ClusterPlacement): string[] {
  return [
    `Workload:     ${workload}`,
    ...(placement && mode ? [`Placement:    ${placement}: ${MODES[mode]}`] : []),
    ...(message ? [`Status:       ${message}`] : []),
    ...(clusters.length > 0 ? ['', 'Shares:', ...table(['CLUSTER', 'REPLICAS', 'NOTE'], clusters.map(shareRow))] : []),
    ...(auction ? auctionLines(auction) : []),
  ];
}

function shareRow({ name, replicas, surplus, failedOver, standIns }: Share): string[] {
  const notes = [
    ...(surplus
      ? [failedOver ? `${surplus} failed over` : `${surplus} more until their replacements are available`]
      : []),
    ...(standIns ? [`${standIns} for an unreachable cluster`] : []),
  ];
  return [name, String(replicas), notes.join('; ')];
}

function auctionLines({ time, replicas, clusters, bids }: RecordedAuction): string[] {
  const rows = bids.map(({ cluster, fits, won, reason = '' }) => [cluster, String(fits ?? '-'), String(won), reason]);
  return [
    '',
    `Latest auction, of ${replicas} ${replicas === 1 ? 'replica' : 'replicas'} at ${time}:`,
    ...table(['CLUSTER', 'FIT', 'WON', 'REASON'], rows),
    ...(clusters > bids.length ? [`  and ${clusters - bids.length} more clusters`] : []),
  ];
}

const table = (head: readonly string[], rows: readonly (readonly string[])[]) => indented(columnsOf([head, ...rows]));
