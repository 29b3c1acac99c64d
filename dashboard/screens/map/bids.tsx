/** The scores of the nodes that would accept a pod now. */
import type { CSSProperties, ReactElement } from 'react';
import type { HypotheticalAuction, ScoredNode } from '../../../schemas/messages/placement.js';
import { Badge } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { plural, Text } from '../../ui/text.js';
import type { Placement } from './use-placement.js';

const SERIES_COUNT = 6;

export const formatScore = (points: number): string => points.toFixed(1);

const pointsOf = ({ parts }: ScoredNode, plugin: string): number => parts[plugin] ?? 0;
const colorOf = (index: number): CSSProperties => ({ background: `var(--series-${(index % SERIES_COUNT) + 1})` });

/** The best bids, and that of the pod's own node. */
export const bidsOf = ({ best, runsOn }: HypotheticalAuction): readonly ScoredNode[] =>
  !runsOn || best.some(({ node }) => node === runsOn.node) ? best : [...best, runsOn];

export function Bids({ placement, now }: { placement: Placement; now: HypotheticalAuction }): ReactElement {
  const bids = bidsOf(now);
  const plugins = [...new Set(bids.flatMap(({ parts }) => Object.keys(parts)))];
  // Points that all nodes get would only hide the differences.
  const deciding = plugins.filter((plugin) => new Set(bids.map((bid) => formatScore(pointsOf(bid, plugin)))).size > 1);
  const scale = Math.max(
    1,
    ...bids.map((bid) => deciding.reduce((sum, plugin) => sum + Math.max(0, pointsOf(bid, plugin)), 0)),
  );
  const node: Column<ScoredNode> = {
    header: 'Node',
    cell: (bid) => (
      <span className="bid-node">
        <Text>{bid.node}</Text>
        {bid.node === placement.node && <Badge tone="progress">current</Badge>}
      </span>
    ),
  };
  const total: Column<ScoredNode> = { header: 'Score', align: 'right', cell: (bid) => formatScore(bid.total) };
  const bar: Column<ScoredNode> = {
    header: 'Deciding plugins',
    width: '50%',
    cell: (bid) => (
      <span
        className="bid-bar"
        role="img"
        aria-label={deciding.map((plugin) => `${plugin} ${formatScore(pointsOf(bid, plugin))}`).join(', ')}
      >
        {deciding.map((plugin, index) => (
          <span
            key={plugin}
            style={{ ...colorOf(index), width: `${(100 * Math.max(0, pointsOf(bid, plugin))) / scale}%` }}
          />
        ))}
      </span>
    ),
  };
  const perPlugin = plugins.map(
    (plugin): Column<ScoredNode> => ({
      header: `${plugin} ×${placement.weights?.[plugin] ?? 1}`,
      align: 'right',
      cell: (bid) => formatScore(pointsOf(bid, plugin)),
    }),
  );
  return (
    <div className="auction-part">
      <h3>Bids now</h3>
      <p className="muted small">
        {now.fitting.toLocaleString('en')} of {plural(now.nodes, 'node')} would accept the pod
        {placement.standing === 'bound' && ' if it were placed again'}. Ties are broken at random.
        {now.silentNodes > 0 && ` ${plural(now.silentNodes, 'more node')} cannot be queried now.`}
      </p>
      <Table
        label="Bids"
        rows={bids}
        rowKey={(bid) => bid.node}
        columns={deciding.length > 0 ? [node, bar, total] : [node, total]}
      />
      <ul className="map-legend" aria-hidden="true">
        {deciding.map((plugin, index) => (
          <li key={plugin}>
            <i style={colorOf(index)} />
            <Text>{plugin}</Text>
          </li>
        ))}
      </ul>
      <details>
        <summary className="small secondary">Scores by plugin</summary>
        <Table label="Scores by plugin" rows={bids} rowKey={(bid) => bid.node} columns={[node, ...perPlugin]} />
      </details>
    </div>
  );
}
