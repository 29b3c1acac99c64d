import { type ReactElement, useState } from 'react';
import { resources } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import { useWindow } from '../../data/use-window.js';
import { ObjectLink } from '../../shell/details.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { Button } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { Pager } from '../../ui/pager.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { Badge } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { exampleUrl, httpRouteRows, ingressRows, type RouteRow } from './routes.js';
import { startTrace } from './start-trace.js';
import { useUrlTracePermission } from './trace-card.js';

const PAGE_ROWS = 25;
const HTTP_ROUTES = { group: 'gateway.networking.k8s.io', version: 'v1', plural: 'httproutes' };

export function RoutesCard(): ReactElement {
  const namespaces = useNamespaces();
  const [wanted, setOffset] = useState(0);
  const { reason } = useUrlTracePermission();
  const { data: ingresses, error } = useList(resources.ingresses, { namespaces });
  // A list would install the Gateway API's definitions in a cluster that does not use them. A window does not.
  const hasHttpRoutes = Boolean(useWindow({ resource: HTTP_ROUTES, namespaces, limit: 0 }).data?.total);
  const { data: httpRoutes, error: httpError } = useList(hasHttpRoutes ? HTTP_ROUTES : undefined, { namespaces });
  const rows = [...(ingresses?.items.flatMap(ingressRows) ?? []), ...(httpRoutes?.items.flatMap(httpRouteRows) ?? [])];
  const offset = wanted < rows.length ? wanted : 0;
  const columns: Column<RouteRow>[] = [
    {
      header: 'Host and path',
      cell: ({ host, path, isTls }) => (
        <span className="wrap">
          <span className="network-name">
            <Text>{host || '*'}</Text>
          </span>
          <Text>{path}</Text> {isTls && <Badge>TLS</Badge>}
        </span>
      ),
    },
    { header: 'Backend', cell: ({ backends }) => backends.join(', ') || '–' },
    { header: 'Namespace', wide: true, cell: ({ source }) => source.namespace },
    {
      header: 'Defined by',
      wide: true,
      cell: ({ kind, source }) => (
        <ObjectLink to={source}>
          <span className="muted">{kind}</span> <Text>{source.name}</Text>
        </ObjectLink>
      ),
    },
    {
      header: '',
      align: 'right',
      cell: (row) => (
        <Button
          size="small"
          variant="ghost"
          aria-label={`Trace ${exampleUrl(row)}`}
          disabledReason={reason}
          onClick={() => startTrace({ trace: 'url', url: exampleUrl(row) })}
        >
          Trace
        </Button>
      ),
    },
  ];
  const empty = ingresses ? (
    <Empty icon="globe" title="No routes">
      An Ingress or an HTTPRoute makes a Service reachable from outside.
    </Empty>
  ) : error ? (
    <ErrorState error={error} />
  ) : (
    <Loading />
  );
  const isCut = ingresses?.isTruncated || httpRoutes?.isTruncated;
  return (
    <Card
      flush
      title="Routes"
      description={
        httpError ? (
          <Text>{httpError.message}</Text>
        ) : (
          isCut && 'Some routes are left out. Select a namespace to see them.'
        )
      }
    >
      <Table
        label="List of routes"
        columns={columns}
        rows={rows.slice(offset, offset + PAGE_ROWS)}
        rowKey={(_, index) => index}
        empty={empty}
      />
      <Pager label="routes" offset={offset} size={PAGE_ROWS} total={rows.length} onChange={setOffset} />
    </Card>
  );
}
