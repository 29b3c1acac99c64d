/** The fair shares of the namespaces. It is shown only while they are on, to users who may read the QueuePolicy. */
import { type ReactElement, useState } from 'react';
import { percentText } from '../../../schemas/placement/policy-texts.js';
import type { NamespaceShare, QueuePolicy } from '../../../schemas/scheduling/queue-policy.js';
import type { Resource } from '../../data/resource.js';
import { useBundledList } from '../../data/use-bundled-list.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { Card } from '../../ui/card.js';
import { Meter } from '../../ui/meter.js';
import { Pager } from '../../ui/pager.js';
import { type Column, Table } from '../../ui/table.js';

const QUEUE_POLICIES: Resource = { group: 'scheduling.troupe.dev', version: 'v1', plural: 'queuepolicies' };
const PAGE_ROWS = 10;

const columns: readonly Column<NamespaceShare>[] = [
  { header: 'Namespace', cell: ({ namespace }) => namespace },
  {
    header: 'Dominant share',
    width: '35%',
    cell: ({ namespace, dominantShare }) => (
      <Meter label={`Share of ${namespace}`} value={dominantShare} max={1} text={percentText(dominantShare)} />
    ),
  },
  { header: 'Resource', wide: true, cell: ({ dominantResource }) => dominantResource ?? '–' },
  { header: 'Weight', align: 'right', cell: ({ weight }) => weight },
  { header: 'Weighted', align: 'right', cell: ({ dominantShare, weight }) => percentText(dominantShare / weight) },
  { header: 'Pending', wide: true, align: 'right', cell: ({ waitingPods }) => waitingPods },
];

export function SharesCard(): ReactElement | undefined {
  const [wantedOffset, setOffset] = useState(0);
  const namespaces = useNamespaces();
  const shares = useBundledList<QueuePolicy>(QUEUE_POLICIES, {}).data?.items[0]?.status?.shares ?? [];
  const rows = shares.filter(({ namespace }) => namespaces.length === 0 || namespaces.includes(namespace));
  if (rows.length === 0) return undefined;
  const offset = wantedOffset < rows.length ? wantedOffset : 0;
  return (
    <Card flush title="Fair shares" description="Freed capacity goes to the namespace with the lowest weighted share.">
      <Table
        label="Shares of the namespaces"
        columns={columns}
        rows={rows.slice(offset, offset + PAGE_ROWS)}
        rowKey={({ namespace }) => namespace}
      />
      <Pager label="namespaces" offset={offset} size={PAGE_ROWS} total={rows.length} onChange={setOffset} />
    </Card>
  );
}
