/** A stack's services at a glance, like `troupe stack ps`. */
import type { ReactElement } from 'react';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { Problem } from '../../../schemas/problems/problem.js';
import { hasRollouts } from '../../../health/workload-health.js';
import { replicaCountsOf } from '../../../health/replica-counts.js';
import { ObjectLink } from '../../shell/details.js';
import { Card } from '../../ui/card.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { imagesOf, podTemplateOf, shortImage, workloadRef } from '../rollouts/workload.js';
import { faultNote, statusOf, toneOf } from './application.js';
import { displayNameOf } from './stack.js';
import { PublishedAddresses } from './published-addresses.js';

export function StackServices({
  workloads,
  problems,
}: {
  workloads: readonly KubeObject[];
  problems: readonly Problem[];
}): ReactElement {
  const code = (texts: readonly string[]) => (
    <code className="secondary wrap">
      <Text>{texts.join(', ') || '–'}</Text>
    </code>
  );
  const columns: Column<KubeObject>[] = [
    {
      header: 'Service',
      cell: (workload) => (
        <ObjectLink className="application-name wrap" to={workloadRef(workload)}>
          <Text>{displayNameOf(workload)}</Text>
        </ObjectLink>
      ),
    },
    {
      header: 'Status',
      cell: (workload) => {
        const { health, status } = statusOf([workload], problems);
        return <Status tone={toneOf(health)}>{status}</Status>;
      },
    },
    {
      header: 'Pods ready',
      wide: true,
      cell: (workload) => {
        const { ready, wanted } = replicaCountsOf(workload);
        return (
          <span className="numeric">
            {hasRollouts(workload.kind) ? `${ready}/${wanted}${faultNote([workload], problems)}` : '–'}
          </span>
        );
      },
    },
    { header: 'Image', wide: true, cell: (workload) => code(imagesOf(podTemplateOf(workload)).map(shortImage)) },
    { header: 'Published at', cell: (workload) => <PublishedAddresses workload={workload} /> },
  ];
  return (
    <Card flush>
      <Table label="Services of the stack" columns={columns} rows={workloads} rowKey={({ metadata }) => metadata.uid} />
    </Card>
  );
}
