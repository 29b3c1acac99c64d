import { type ReactElement, useMemo, useRef, useState } from 'react';
import { qualifiedName } from '../../../schemas/meta/names.js';
import { splitKey } from '../../../schemas/meta/object.js';
import type { NodeSum } from '../../../schemas/windows/node-sums.js';
import { useNodeSums } from '../../data/use-node-sums.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { useQueryParam } from '../../shell/url-state.js';
import { Card } from '../../ui/card.js';
import { Checkbox, Segmented, Select, TextInput } from '../../ui/inputs.js';
import { Page, Stack, Toolbar } from '../../ui/page.js';
import { Empty, ErrorState, Loading, Notice } from '../../ui/states.js';
import { plural } from '../../ui/text.js';
import { GROUPINGS, groupNodes, type Measure, sortNodes, troubleOf } from './map-model.js';
import { MapPanel } from './map-panel.js';
import { NodeGroups } from './node-groups.js';
import { NodeTable } from './node-table.js';
import { SharesCard } from './shares-card.js';
import { usePlacement } from './use-placement.js';
import './map.css';

const OTHER = 'other';
const MEASURES = [
  { value: 'cpu', label: 'CPU' },
  { value: 'memory', label: 'Memory' },
] as const;
const VIEWS = [
  { value: 'map', label: 'Map' },
  { value: 'table', label: 'Table' },
] as const;

/** Starts from the previous order, so that sorting 5,000 names again takes one comparison per node. */
function useSortedNodes(sums: readonly NodeSum[] | undefined): readonly NodeSum[] {
  const previous = useRef<readonly NodeSum[]>([]);
  return useMemo(() => {
    const byName = new Map<string, NodeSum | undefined>(previous.current.map(({ name }) => [name, undefined]));
    for (const sum of sums ?? []) if (sum.name !== '') byName.set(sum.name, sum);
    return (previous.current = sortNodes([...byName.values()].filter((sum) => sum !== undefined)));
  }, [sums]);
}

export function MapScreen(): ReactElement {
  const [pod] = useQueryParam('pod');
  const [node] = useQueryParam('node');
  const [view, setView] = useQueryParam('view', 'map');
  const [by, setBy] = useQueryParam('by', 'cpu');
  const [grouping, setGrouping] = useQueryParam('group');
  const [customLabel, setCustomLabel] = useQueryParam('label');
  const [problems, setProblems] = useQueryParam('problems');
  const [draft, setDraft] = useState(customLabel);
  const measure: Measure = by === 'memory' ? 'memory' : 'cpu';
  const labels = [
    ...GROUPINGS.map(({ value }) => value),
    ...(qualifiedName(customLabel).length === 0 ? [customLabel] : []),
  ];
  const { data, error } = useNodeSums({ namespaces: useNamespaces(), labels });
  const { namespace = 'default', name } = splitKey(pod);
  const placement = usePlacement(namespace, name).data;

  const nodes = useSortedNodes(data?.nodes);
  const mayReadNodes = nodes.some((sum) => sum.node);
  const isUsed = (label: string): boolean => nodes.some((sum) => sum.node?.labels[label]);
  const chosen = GROUPINGS.find(({ value }) => (grouping ? value === grouping : isUsed(value))) ?? GROUPINGS[0];
  const { value: label, label: groupName } =
    grouping === OTHER ? { value: customLabel, label: customLabel || 'Label' } : chosen;
  const groups = useMemo(() => groupNodes(problems ? nodes.filter(troubleOf) : nodes, label), [nodes, label, problems]);
  const unplaced = data?.nodes.find((sum) => sum.name === '')?.health.warning ?? 0;
  const scope = data?.scope.namespaces;

  const drawNodes = (): ReactElement => {
    if (!data) return <Card>{error ? <ErrorState error={error} /> : <Loading />}</Card>;
    if (groups.length === 0)
      return (
        <Card>
          {problems ? (
            <Empty icon="check" title="No node has a problem" />
          ) : (
            <Empty icon="map" title="No nodes to show">
              Nodes appear here when they join, or when they run one of your pods.
            </Empty>
          )}
        </Card>
      );
    if (view === 'table')
      return <NodeTable groups={groups} groupName={groupName} selectedNode={placement?.node ?? node} />;
    const otherName = groups.some((group) => group.name) ? 'Other nodes' : 'Nodes';
    return (
      <NodeGroups groups={groups} otherName={otherName} measure={measure} selectedNode={node} placement={placement} />
    );
  };
  const scopeText = scope && (scope.length > 3 ? plural(scope.length, 'namespace') : scope.join(', '));
  return (
    <Page
      title="Map"
      description={
        scopeText
          ? `Where the pods of ${scopeText} run. Other pods are not counted.`
          : 'Where pods run, and the bids that placed them.'
      }
      actions={<Segmented label="View" value={view} onChange={setView} options={VIEWS} />}
    >
      <div className="map">
        <div className="map-layout">
          <Stack>
            <Toolbar>
              {view !== 'table' && <Segmented label="Size by" value={measure} onChange={setBy} options={MEASURES} />}
              {(mayReadNodes || grouping) && (
                <Select
                  label="Group by"
                  value={grouping === OTHER ? OTHER : chosen.value}
                  onChange={setGrouping}
                  options={[
                    ...GROUPINGS.map((each) => ({ ...each, label: `By ${each.label.toLowerCase()}` })),
                    { value: OTHER, label: 'By another label' },
                  ]}
                />
              )}
              {grouping === OTHER && (
                <TextInput
                  label="Node label"
                  placeholder="Label key, then Enter"
                  value={draft}
                  onChange={setDraft}
                  onBlur={() => setCustomLabel(draft.trim())}
                  onKeyDown={({ key }) => key === 'Enter' && setCustomLabel(draft.trim())}
                />
              )}
              <Checkbox
                label="Only nodes with problems"
                value={problems !== ''}
                onChange={(isOn) => setProblems(isOn ? '1' : '')}
              />
            </Toolbar>
            {unplaced > 0 && !pod && (
              <Notice tone="warning" title={`${plural(unplaced, 'pod fits', 'pods fit')} on no node`}>
                Choose an unschedulable pod to see why the nodes decline it.
              </Notice>
            )}
            {drawNodes()}
            <SharesCard />
            {nodes.length > 0 && !mayReadNodes && (
              <p className="muted small">
                Only the nodes that run your pods are shown. Their zones, capacity and status need permission to list
                nodes.
              </p>
            )}
          </Stack>
          <MapPanel pod={pod} node={node} mayReadNodes={mayReadNodes} />
        </div>
      </div>
    </Page>
  );
}
