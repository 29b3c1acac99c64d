/** A stack's services at a glance, like `troupe stack ps`. */
import type { ReactElement } from 'react';
import { containsLabels } from '../../../schemas/meta/label-selector.js';
import type { KubeObject, Service } from '../../../schemas/meta/object.js';
import type { Problem } from '../../../schemas/problems/problem.js';
import { hasRollouts, podCountsOf } from '../../../schemas/workloads/rollout-progress.js';
import { resources } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import { ObjectLink } from '../../shell/details.js';
import { Card } from '../../ui/card.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { imagesOf, podTemplateOf, shortImage, workloadRef } from '../rollouts/workload.js';
import { statusOf, toneOf } from './application.js';
import { displayNameOf } from './stack.js';

/** In Compose's notation: `127.0.0.1:8080:80/udp`. */
function publishedPorts(workload: KubeObject, services: readonly Service[]): string[] {
  const { metadata, spec } = podTemplateOf(workload);
  const text = (parts: readonly unknown[], protocol = 'TCP') =>
    parts.filter(Boolean).join(':') + (protocol === 'TCP' ? '' : `/${protocol.toLowerCase()}`);
  const onHost = (spec?.containers ?? [])
    .flatMap(({ ports = [] }) => ports.filter(({ hostPort }) => hostPort))
    .map(({ hostIP, hostPort, containerPort, protocol }) => text([hostIP, hostPort, containerPort], protocol));
  const balanced = services.flatMap(({ spec: { type, selector, ports = [] } = {} }) =>
    (type === 'LoadBalancer' || type === 'NodePort') && selector && containsLabels(selector, metadata?.labels)
      ? ports.map(({ port, nodePort, targetPort, protocol }) =>
          text([type === 'NodePort' ? nodePort : port, targetPort], protocol),
        )
      : [],
  );
  return [...onHost, ...balanced];
}

export function StackServices({
  workloads,
  problems,
}: {
  workloads: readonly KubeObject[];
  problems: readonly Problem[];
}): ReactElement {
  const { namespace } = workloads[0]!.metadata;
  const services = useList<Service>(resources.services, { namespace }).data?.items ?? [];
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
        const { ready, wanted } = podCountsOf(workload);
        return <span className="numeric">{hasRollouts(workload.kind) ? `${ready}/${wanted}` : '–'}</span>;
      },
    },
    { header: 'Image', wide: true, cell: (workload) => code(imagesOf(podTemplateOf(workload)).map(shortImage)) },
    { header: 'Published ports', wide: true, cell: (workload) => code(publishedPorts(workload, services)) },
  ];
  return (
    <Card flush>
      <Table label="Services of the stack" columns={columns} rows={workloads} rowKey={({ metadata }) => metadata.uid} />
    </Card>
  );
}
