import { type ReactElement, useState } from 'react';
import { Link } from 'wouter';
import { useNamespaces } from '../../shell/namespaces.js';
import { setQueryParams, useQueryParam } from '../../shell/url-state.js';
import { Age } from '../../ui/age.js';
import { Button } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { CommandLine } from '../../ui/code.js';
import { SearchInput, Segmented } from '../../ui/inputs.js';
import { Page, Stack, Toolbar } from '../../ui/page.js';
import { Pager } from '../../ui/pager.js';
import { Empty, ErrorState, Loading, Notice } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { type Release, releasePath, type ReleaseStatus, statusOfRelease } from './release.js';
import { SummaryText } from './summary-text.js';
import { useReleases } from './use-releases.js';

type Row = Release & ReleaseStatus;

/** Each row downloads one Secret of up to 1 MiB. */
const PAGE_SIZE = 25;

const COLUMNS: readonly Column<Row>[] = [
  {
    header: 'Name',
    cell: (row) => (
      <Link className="release-name wrap" href={releasePath(row)}>
        <Text>{row.name}</Text>
      </Link>
    ),
  },
  {
    header: 'Namespace',
    cell: ({ namespace }) => (
      <span className="secondary wrap">
        <Text>{namespace}</Text>
      </span>
    ),
  },
  { header: 'Status', cell: ({ tone, text }) => <Status tone={tone}>{text}</Status> },
  { header: 'Chart', wide: true, cell: ({ revisions }) => <SummaryText revision={revisions[0]} show="chart" /> },
  {
    header: 'App version',
    wide: true,
    cell: ({ revisions }) => <SummaryText revision={revisions[0]} show="appVersion" />,
  },
  {
    header: 'Managed by',
    wide: true,
    cell: ({ helmChart }) => <span className="secondary">{helmChart ? 'HelmChart' : 'Helm'}</span>,
  },
  {
    header: 'Revision',
    align: 'right',
    wide: true,
    cell: ({ revisions, helmChart }) => revisions[0]?.number ?? helmChart?.status?.revision ?? '–',
  },
  {
    header: 'Updated',
    align: 'right',
    wide: true,
    cell: ({ revisions }) => <Age time={revisions[0]?.secret.creationTimestamp} ago />,
  },
];

export function ReleaseList(): ReactElement {
  const namespaces = useNamespaces();
  const { data, error } = useReleases(namespaces);
  const [[filter, setFilter], [show, setShow]] = [useQueryParam('filter'), useQueryParam('show', 'all')];
  const view = [filter, show, ...namespaces].join('\n');
  const [page, setPage] = useState({ view, offset: 0 });
  const offset = page.view === view ? page.offset : 0;
  const all = (data?.items ?? []).map((release): Row => ({ ...release, ...statusOfRelease(release) }));
  const troubled = all.filter(({ tone }) => tone !== 'ok' && tone !== 'neutral');
  const words = filter.toLowerCase().split(/\s+/);
  const rows = (show === 'attention' ? troubled : all).filter(({ namespace, name, text }) =>
    words.every((word) => `${namespace}/${name} ${text}`.toLowerCase().includes(word)),
  );
  const empty = (
    <Empty
      icon="search"
      title="No release matches"
      action={<Button onClick={() => setQueryParams({ filter: '', show: '' })}>Clear filters</Button>}
    />
  );
  return (
    <Page title="Releases" description="Charts that Helm has installed, by command or for a HelmChart">
      {data?.secretsError && (
        <Notice title="Only the releases of HelmCharts are listed">
          <Text>{data.secretsError.message}</Text>
        </Notice>
      )}
      {data?.isTruncated && <Notice title="Not all releases are listed">Choose a namespace to see the others.</Notice>}
      {all.length === 0 ? (
        <Card>
          {data ? <NoReleases namespaces={namespaces} /> : error ? <ErrorState error={error} /> : <Loading />}
        </Card>
      ) : (
        <>
          <Toolbar>
            <SearchInput label="Filter releases" value={filter} onChange={setFilter} />
            <Segmented
              label="Show"
              value={show}
              onChange={setShow}
              options={[
                { value: 'all', label: `All ${all.length}` },
                { value: 'attention', label: `Failed or pending ${troubled.length}` },
              ]}
            />
          </Toolbar>
          <Card flush>
            <Table
              label="Releases"
              columns={COLUMNS}
              rows={rows.slice(offset, offset + PAGE_SIZE)}
              rowKey={releasePath}
              empty={empty}
            />
            <Pager
              label="releases"
              offset={offset}
              size={PAGE_SIZE}
              total={rows.length}
              onChange={(next) => setPage({ view, offset: next })}
            />
          </Card>
        </>
      )}
    </Page>
  );
}

function NoReleases({ namespaces }: { namespaces: readonly string[] }): ReactElement {
  const where = namespaces.length > 1 ? 'in these namespaces' : namespaces[0] ? `in ${namespaces[0]}` : 'yet';
  return (
    <Empty icon="box" title={`No releases ${where}`}>
      <Stack gap={3}>
        <p>Install a chart with Helm, or create a HelmChart to have the cluster install it.</p>
        <CommandLine command="troupe helm install NAME CHART" />
      </Stack>
    </Empty>
  );
}
