import { type ReactElement, useMemo, useState } from 'react';
import { Link } from 'wouter';
import type { ObjectStatus } from '../../../schemas/windows/row-health.js';
import { hasRollouts } from '../../../health/workload-health.js';
import { type ReplicaCounts, replicaCountsOf, updatedReadyOf } from '../../../health/replica-counts.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { setQueryParams, useQueryParam } from '../../shell/url-state.js';
import { Age } from '../../ui/age.js';
import { Button, LinkButton } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { SearchInput, Segmented } from '../../ui/inputs.js';
import { Page, Toolbar } from '../../ui/page.js';
import { Pager } from '../../ui/pager.js';
import { Empty, ErrorState, Loading, Notice } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { plural, Text } from '../../ui/text.js';
import { imagesOf, podTemplateOf, shortImage } from '../rollouts/workload.js';
import { type Application, applicationPath, faultNote, groupApplications, statusOf, toneOf } from './application.js';
import { FirstSteps } from './first-steps.js';
import { displayNameOf, isStack } from './stack.js';
import { useApplicationProblems } from './use-application-problems.js';
import { useWorkloads } from './use-workloads.js';

type Row = Application & ObjectStatus & { readonly images: string; readonly faults: string };

const PAGE_SIZE = 50;

function readyText({ workloads, faults }: Row): string {
  const counts = workloads.filter(({ kind }) => hasRollouts(kind)).map(replicaCountsOf);
  if (counts.length === 0) return '–';
  const total = (count: (own: ReplicaCounts) => number) => counts.reduce((sum, own) => sum + count(own), 0);
  // The row shows the images of the new version, so it must say when the ready pods run another one.
  const old = total((own) => own.ready - updatedReadyOf(own));
  return `${total(({ ready }) => ready)}/${total(({ wanted }) => wanted)}${old > 0 ? `, ${old} old` : ''}${faults}`;
}

const kindsText = ({ workloads }: Row): string =>
  isStack(workloads)
    ? `Stack of ${plural(workloads.length, 'service')}`
    : [...Map.groupBy(workloads, ({ kind }) => kind)]
        .map(([kind, own]) => (own.length > 1 ? plural(own.length, kind) : kind))
        .join(', ');

const COLUMNS: readonly Column<Row>[] = [
  {
    header: 'Name',
    cell: (row) => (
      <Link className="application-name wrap" href={applicationPath(row)}>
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
  { header: 'Status', cell: ({ health, status }) => <Status tone={toneOf(health)}>{status}</Status> },
  { header: 'Pods ready', wide: true, cell: (row) => <span className="numeric">{readyText(row)}</span> },
  { header: 'Workloads', wide: true, cell: (row) => <span className="secondary">{kindsText(row)}</span> },
  {
    header: 'Images',
    wide: true,
    cell: ({ images }) => (
      <code className="application-images muted truncate">
        <Text>{images}</Text>
      </code>
    ),
  },
  {
    header: 'Age',
    align: 'right',
    wide: true,
    cell: ({ workloads }) => <Age time={workloads.map(({ metadata }) => metadata.creationTimestamp).sort()[0]} />,
  },
];

export function ApplicationList(): ReactElement {
  const namespaces = useNamespaces();
  const { data, error } = useWorkloads({ namespaces });
  const problems = useApplicationProblems(namespaces, data?.items, { withLogs: false });
  const [[filter, setFilter], [show, setShow]] = [useQueryParam('filter'), useQueryParam('show', 'all')];
  const view = [filter, show, ...namespaces].join('\n');
  const [page, setPage] = useState({ view, offset: 0 });
  const offset = page.view === view ? page.offset : 0;
  const all = useMemo(() => {
    const byNamespace = Map.groupBy(problems, ({ owner }) => owner.namespace);
    return groupApplications(data?.items ?? []).map(
      (application): Row => ({
        ...application,
        ...statusOf(application.workloads, byNamespace.get(application.namespace) ?? []),
        faults: faultNote(application.workloads, byNamespace.get(application.namespace) ?? []),
        images: [
          ...new Set(application.workloads.flatMap((workload) => imagesOf(podTemplateOf(workload)).map(shortImage))),
        ].join(', '),
      }),
    );
  }, [data, problems]);
  if (!data)
    return (
      <Page title="Applications">
        <Card>{error ? <ErrorState error={error} /> : <Loading />}</Card>
      </Page>
    );
  const unhealthy = all.filter(({ health }) => health === 'error' || health === 'warning');
  const words = filter.toLowerCase().split(/\s+/);
  const rows = (show === 'unhealthy' ? unhealthy : all).filter(({ namespace, name, status, images, workloads }) => {
    const text = [
      `${namespace}/${name}`,
      status,
      images,
      ...workloads.flatMap((workload) => [workload.metadata.name, displayNameOf(workload)]),
    ]
      .join(' ')
      .toLowerCase();
    return words.every((word) => text.includes(word));
  });
  const empty = (
    <Empty
      icon="search"
      title="No application matches"
      action={<Button onClick={() => setQueryParams({ filter: '', show: '' })}>Clear filters</Button>}
    />
  );
  return (
    <Page
      title="Applications"
      description="Workloads, grouped by their label app.kubernetes.io/instance or their owner"
    >
      {data.missing.length > 0 && <Notice>These kinds could not be listed: {data.missing.join(', ')}.</Notice>}
      {data.isTruncated && (
        <Notice
          title="Not all applications are listed"
          action={
            <LinkButton size="small" href="/resources/deployments.apps">
              Search all Deployments
            </LinkButton>
          }
        >
          Choose a namespace to see the others.
        </Notice>
      )}
      {all.length === 0 ? (
        <Card>
          <FirstSteps namespaces={namespaces} />
        </Card>
      ) : (
        <>
          <Toolbar>
            <SearchInput label="Filter applications" value={filter} onChange={setFilter} />
            <Segmented
              label="Show"
              value={show}
              onChange={setShow}
              options={[
                { value: 'all', label: `All ${all.length}` },
                { value: 'unhealthy', label: `Unhealthy ${unhealthy.length}` },
              ]}
            />
          </Toolbar>
          <Card flush>
            <Table
              label="Applications"
              columns={COLUMNS}
              rows={rows.slice(offset, offset + PAGE_SIZE)}
              rowKey={applicationPath}
              empty={empty}
            />
            <Pager
              label="applications"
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
