/** The drawing: a card per node in a small cluster, and a cell per node in a large one. */
import { memo, type MouseEvent, type ReactElement, useMemo } from 'react';
import type { Pod } from '../../../schemas/meta/object.js';
import type { NodeSum } from '../../../schemas/windows/node-sums.js';
import { resources } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { Stack } from '../../ui/page.js';
import { plural, Text } from '../../ui/text.js';
import {
  amountOf,
  type MapPod,
  type Measure,
  NOT_TERMINATED,
  type NodeGroup,
  nodeStatusText,
  shareOf,
  toMapPod,
  troubleOf,
  unhealthyPods,
  usageText,
} from './map-model.js';
import { selectNode } from './map-selection.js';
import { NodeCard } from './node-card.js';
import type { Placement } from './use-placement.js';

const CARDS_MAX = 200;
/** Drawing pods needs the whole objects, of about 4 kB each. */
const DRAWN_PODS_MAX = 1_000;

interface NodeGroupsProps {
  readonly groups: readonly NodeGroup[];
  /** The heading of the nodes without the label. */
  readonly otherName: string;
  readonly measure: Measure;
  readonly selectedNode: string;
  readonly placement: Placement | undefined;
}

function usePodsByNode(isWanted: boolean): ReadonlyMap<string, readonly MapPod[]> | undefined {
  const options = {
    namespaces: useNamespaces(),
    fieldSelector: `${NOT_TERMINATED},spec.nodeName!=`,
    limit: DRAWN_PODS_MAX,
  };
  const { data } = useList<Pod>(isWanted ? resources.pods : undefined, options);
  return useMemo(() => {
    if (!data || data.isTruncated) return undefined;
    const byNode = new Map<string, MapPod[]>();
    for (const pod of data.items.map(toMapPod).sort((a, b) => (a.key < b.key ? -1 : 1)))
      if (!byNode.get(pod.node)?.push(pod)) byNode.set(pod.node, [pod]);
    return byNode;
  }, [data]);
}

const total = (nodes: readonly NodeSum[], of: (sum: NodeSum) => number): number =>
  nodes.reduce((all, sum) => all + of(sum), 0);

export function NodeGroups({ groups, otherName, measure, selectedNode, placement }: NodeGroupsProps): ReactElement {
  const all = groups.flatMap(({ nodes }) => nodes);
  const hasCards = all.length <= CARDS_MAX;
  const pods = usePodsByNode(hasCards && total(all, (sum) => sum.pods) <= DRAWN_PODS_MAX);
  const scale = all.reduce((most, { requests }) => Math.max(most, amountOf(requests, measure)), 1);
  return (
    <Stack gap={5}>
      {groups.map(({ name, nodes }) => (
        <div key={name} className="node-group">
          <div className="row">
            <h2>
              <Text>{name || otherName}</Text>
            </h2>
            <span className="muted small">{describeGroup(nodes, measure)}</span>
          </div>
          {hasCards ? (
            <ul className="node-cards">
              {nodes.map((sum) => (
                <NodeCard
                  key={sum.name}
                  sum={sum}
                  pods={pods && (pods.get(sum.name) ?? [])}
                  measure={measure}
                  scale={scale}
                  isSelected={!placement && sum.name === selectedNode}
                  placement={placement}
                />
              ))}
            </ul>
          ) : (
            <div
              className="node-cells"
              role="img"
              aria-label={`${plural(nodes.length, 'node')}, ${total(nodes, (sum) => Number(!!troubleOf(sum)))} with problems. The table view lists them.`}
              onClick={selectCell}
            >
              {nodes.map((sum) => (
                <NodeCell
                  key={sum.name}
                  sum={sum}
                  measure={measure}
                  scale={sum.node ? 0 : scale}
                  isSelected={sum.name === (placement?.node ?? selectedNode)}
                />
              ))}
            </div>
          )}
        </div>
      ))}
      <ul className="map-legend" aria-hidden="true">
        <li>
          <i />
          {pods ? 'Pod, as wide as its request' : hasCards ? 'Requests of all pods' : 'Node, filled by its requests'}
        </li>
        <li>
          <i data-health="warning" />
          {hasCards ? 'Not ready' : 'Cordoned, or a pod is not ready'}
        </li>
        <li>
          <i data-health="error" />
          {hasCards ? 'Failing' : 'Not ready, or a pod is failing'}
        </li>
      </ul>
    </Stack>
  );
}

function describeGroup(nodes: readonly NodeSum[], measure: Measure): string {
  const allocatable = total(nodes, ({ node }) => (node ? amountOf(node.allocatable, measure) : 0));
  const requested = total(nodes, ({ requests }) => amountOf(requests, measure));
  const share = allocatable > 0 ? [`${Math.round((100 * requested) / allocatable)}% requested`] : [];
  return [
    plural(nodes.length, 'node'),
    plural(
      total(nodes, ({ pods }) => pods),
      'pod',
    ),
    ...share,
  ].join(' · ');
}

function selectCell({ target }: MouseEvent): void {
  const name = (target as HTMLElement).dataset['node'];
  if (name) selectNode(name);
}

const NodeCell = memo(
  ({ sum, measure, scale, isSelected }: { sum: NodeSum; measure: Measure; scale: number; isSelected: boolean }) => {
    const percent = Math.round(100 * (shareOf(sum, measure) ?? amountOf(sum.requests, measure) / (scale || 1)));
    const unhealthy = unhealthyPods(sum) > 0 ? `, ${unhealthyPods(sum)} unhealthy` : '';
    const title = `${sum.name} ${nodeStatusText(sum)}\n${plural(sum.pods, 'pod')}${unhealthy}, ${measure} ${usageText(sum, measure)}`;
    return (
      <span
        data-node={sum.name}
        data-health={troubleOf(sum)}
        data-selected={isSelected}
        title={title}
        style={{ backgroundSize: `100% ${percent}%` }}
      />
    );
  },
);
