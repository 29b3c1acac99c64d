import { type ReactElement, useState } from 'react';
import { countEndpointsOfPorts } from '../../../health/service-health.js';
import type { EndpointSlice } from '../../../schemas/kinds/networking/endpoint-slice.js';
import type { WindowRow } from '../../../schemas/windows/window.js';
import { resources } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import { cellText, useWindow } from '../../data/use-window.js';
import { ObjectLink } from '../../shell/details.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { Button } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { SearchInput } from '../../ui/inputs.js';
import { Pager } from '../../ui/pager.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { startTrace } from './start-trace.js';

const PAGE_ROWS = 25;
const SLICES = { group: 'discovery.k8s.io', version: 'v1', plural: 'endpointslices' };
const TONES = { all: 'ok', some: 'warning', none: 'error' } as const;
const SERVICE_LABEL = 'kubernetes.io/service-name';

export function ServicesCard(): ReactElement {
  const namespaces = useNamespaces();
  const [{ search, offset }, setView] = useState({ search: '', offset: 0 });
  const { data, error } = useWindow({ resource: resources.services, namespaces, search, offset, limit: PAGE_ROWS });
  const names = [...new Set(data?.rows.map(({ name }) => name))].sort();
  const labelSelector = `${SERVICE_LABEL} in (${names.join(',')})`;
  const slices = useList<EndpointSlice>(names.length > 0 ? SLICES : undefined, { namespaces, labelSelector }).data;
  const textOf = (row: WindowRow, column: string): string =>
    cellText(row.cells[data?.columns.findIndex(({ name }) => name.toLowerCase() === column) ?? -1]).replace(
      '<none>',
      '–',
    );
  const columns: Column<WindowRow>[] = [
    {
      header: 'Name',
      cell: ({ namespace, name }) => (
        <ObjectLink className="network-name" to={{ resource: 'services', namespace, name }} />
      ),
    },
    { header: 'Namespace', wide: true, cell: ({ namespace }) => namespace },
    {
      header: 'Endpoints',
      cell: (row) =>
        slices && !slices.isTruncated && textOf(row, 'type') !== 'ExternalName' ? (
          <Endpoints service={row} slices={slices.items} portCount={textOf(row, 'port(s)').match(/\//g)?.length ?? 0} />
        ) : (
          '–'
        ),
    },
    { header: 'Type', wide: true, cell: (row) => textOf(row, 'type') },
    { header: 'Cluster IP', wide: true, cell: (row) => textOf(row, 'cluster-ip') },
    { header: 'External IP', wide: true, cell: (row) => textOf(row, 'external-ip') },
    { header: 'Ports', wide: true, cell: (row) => textOf(row, 'port(s)') },
    {
      header: '',
      align: 'right',
      cell: ({ key, namespace, name }) => (
        <Button
          size="small"
          variant="ghost"
          aria-label={`Trace ${key}`}
          onClick={() => startTrace({ trace: '', to: `${name}.${namespace}` })}
        >
          Trace
        </Button>
      ),
    },
  ];
  const clear = <Button onClick={() => setView({ search: '', offset: 0 })}>Clear filter</Button>;
  return (
    <Card
      flush
      title="Services"
      actions={
        <SearchInput label="Filter Services" value={search} onChange={(text) => setView({ search: text, offset: 0 })} />
      }
    >
      {!data && (error ? <ErrorState error={error} /> : <Loading />)}
      {data && (
        <Table
          label="List of Services"
          columns={columns}
          rows={data.rows}
          rowKey={({ key }) => key}
          empty={
            <Empty icon="network" title={search ? 'No Service matches' : 'No Services'} action={search && clear} />
          }
        />
      )}
      <Pager
        label="Services"
        offset={offset}
        size={PAGE_ROWS}
        total={data?.total ?? 0}
        onChange={(next) => setView({ search, offset: next })}
      />
    </Card>
  );
}

interface EndpointsProps {
  readonly service: WindowRow;
  readonly slices: readonly EndpointSlice[];
  readonly portCount: number;
}

function Endpoints({ service, slices, portCount }: EndpointsProps): ReactElement {
  // Its endpoint is not ready while the API listens only on loopback, although nodes forward their pods' requests.
  if (service.key === 'default/kubernetes') return <Status tone="neutral">API server</Status>;
  const own = slices.filter(
    ({ metadata }) => metadata.namespace === service.namespace && metadata.labels?.[SERVICE_LABEL] === service.name,
  );
  const { serving, ready, total } = countEndpointsOfPorts(own, portCount);
  if (total === 0) return <Status tone="error">No endpoints</Status>;
  return (
    <Status tone={TONES[serving]}>
      {ready} of {total} ready
    </Status>
  );
}
