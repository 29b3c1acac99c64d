/** One node, with its pods as blocks whose widths are their requests. */
import type { ReactElement } from 'react';
import { amountText } from '../../../schemas/placement/amounts.js';
import type { NodeSum } from '../../../schemas/windows/node-sums.js';
import { Badge, Status } from '../../ui/status.js';
import { plural, Text } from '../../ui/text.js';
import { bidsOf } from './bids.js';
import {
  amountOf,
  type MapPod,
  type Measure,
  nodeStatusText,
  shareOf,
  toneOf,
  troubleOf,
  unhealthyPods,
  usageText,
} from './map-model.js';
import { selectNode, selectPod } from './map-selection.js';
import type { Placement } from './use-placement.js';

interface NodeCardProps {
  readonly sum: NodeSum;
  /** Undefined if there are too many pods to draw each. */
  readonly pods: readonly MapPod[] | undefined;
  readonly measure: Measure;
  /** The amount of a full bar, for a node whose capacity the user may not read. */
  readonly scale: number;
  readonly isSelected: boolean;
  readonly placement: Placement | undefined;
}

export function NodeCard({ sum, pods, measure, scale, isSelected, placement }: NodeCardProps): ReactElement {
  const { name, node } = sum;
  const full = (node && amountOf(node.allocatable, measure)) || scale;
  const widthOf = (amount: number) => ({ flexBasis: amount > 0 ? `${(100 * amount) / full}%` : undefined });
  const share = shareOf(sum, measure);
  const unhealthy = unhealthyPods(sum);
  return (
    <li className="node-card" data-selected={isSelected || placement?.node === name}>
      <div className="node-card-line">
        <button type="button" className="map-choice truncate" onClick={() => selectNode(name)}>
          <Text>{name}</Text>
        </button>
        {placement && <Response node={name} placement={placement} />}
        <span className="spacer" />
        {node && node.health !== 'ok' ? (
          <Status tone={toneOf(node.health)}>
            <Text>{nodeStatusText(sum)}</Text>
          </Status>
        ) : (
          share !== undefined && <span className="numeric secondary small">{Math.round(share * 100)}%</span>
        )}
      </div>
      {/* Keyboards and screen readers reach the same pods through the node's button. */}
      <div className="node-bar" aria-hidden="true">
        {pods?.map(({ key, status, health, requests }) => (
          <span
            key={key}
            data-health={health}
            data-selected={key === placement?.pod}
            style={widthOf(amountOf(requests, measure))}
            title={`${key}\n${status}, ${measure} ${amountText(measure, amountOf(requests, measure))}`}
            onClick={() => selectPod(key)}
          />
        )) ??
          (sum.pods > 0 && <span style={widthOf(amountOf(sum.requests, measure))} onClick={() => selectNode(name)} />)}
      </div>
      <div className="node-card-line muted small">
        {unhealthy > 0 ? (
          <Status tone={troubleOf({ ...sum, node: undefined }) ?? 'warning'}>{unhealthy} unhealthy</Status>
        ) : (
          plural(sum.pods, 'pod')
        )}
        <span className="spacer" />
        <span className="numeric">{usageText(sum, measure)}</span>
      </div>
    </li>
  );
}

/** An auction names only the best bids and a few of the nodes that decline. */
function Response({ node, placement: { now } }: { node: string; placement: Placement }): ReactElement | null {
  if (!now) return null;
  const bids = bidsOf(now);
  const bid = bids.find((each) => each.node === node);
  if (bid) return <Badge tone={node === now.runsOn?.node ? 'progress' : 'neutral'}>bids {Math.round(bid.total)}</Badge>;
  const areAllBidsKnown = bids.length >= now.fitting && now.silentNodes === 0;
  const declines = areAllBidsKnown || now.reasons.some(({ names }) => names.includes(node));
  return declines ? <Badge tone={now.fitting === 0 ? 'warning' : 'neutral'}>declines</Badge> : null;
}
