/** The facts of the map as a table. */
import { type ReactElement, useState } from 'react';
import type { NodeSum } from '../../../schemas/windows/node-sums.js';
import { Card } from '../../ui/card.js';
import { Meter } from '../../ui/meter.js';
import { Pager } from '../../ui/pager.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import {
  type Measure,
  MEASURE_NAMES,
  type NodeGroup,
  nodeStatusText,
  shareOf,
  toneOf,
  unhealthyPods,
  usageText,
} from './map-model.js';
import { selectNode } from './map-selection.js';

const PAGE_ROWS = 50;

type NodeRow = NodeSum & { readonly group: string };

const usage = (measure: Measure): Column<NodeRow> => ({
  header: `${MEASURE_NAMES[measure]} requested`,
  wide: true,
  cell(row) {
    const share = shareOf(row, measure);
    return share === undefined ? (
      usageText(row, measure)
    ) : (
      <Meter
        label={`${MEASURE_NAMES[measure]} requested on ${row.name}: ${usageText(row, measure)}`}
        value={share}
        max={1}
      />
    );
  },
});

export function NodeTable({
  groups,
  groupName,
  selectedNode,
}: {
  groups: readonly NodeGroup[];
  groupName: string;
  selectedNode: string;
}): ReactElement {
  const [wanted, setOffset] = useState(0);
  const rows = groups.flatMap(({ name, nodes }) => nodes.map((sum) => ({ ...sum, group: name })));
  const offset = wanted < rows.length ? wanted : 0;
  const facts: Column<NodeRow>[] = [
    { header: groupName, wide: true, cell: ({ group }) => group || '–' },
    {
      header: 'Status',
      cell: (row) =>
        row.node && (
          <Status tone={toneOf(row.node.health)}>
            <Text>{nodeStatusText(row)}</Text>
          </Status>
        ),
    },
  ];
  const columns: Column<NodeRow>[] = [
    {
      header: 'Node',
      cell: ({ name }) => (
        <button type="button" className="map-choice" onClick={() => selectNode(name)}>
          <Text>{name}</Text>
        </button>
      ),
    },
    ...(rows.some(({ node }) => node) ? facts : []),
    { header: 'Pods', align: 'right', cell: ({ pods }) => pods },
    {
      header: 'Unhealthy',
      align: 'right',
      cell: (row) =>
        unhealthyPods(row) > 0 ? (
          <Status tone={row.health.error ? 'error' : 'warning'}>{unhealthyPods(row)}</Status>
        ) : (
          <span className="muted">0</span>
        ),
    },
    usage('cpu'),
    usage('memory'),
  ];
  return (
    <Card flush>
      <Table
        label="Nodes"
        columns={columns}
        rows={rows.slice(offset, offset + PAGE_ROWS)}
        rowKey={({ name }) => name}
        selected={({ name }) => name === selectedNode}
      />
      <Pager label="nodes" offset={offset} size={PAGE_ROWS} total={rows.length} onChange={setOffset} />
    </Card>
  );
}
