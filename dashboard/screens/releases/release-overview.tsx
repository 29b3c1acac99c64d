/** A release's HelmChart, its newest revision, and the objects in its manifest. */
import { type ReactElement, useState } from 'react';
import { HELM_CHART_TYPE, type HelmChart } from '../../../schemas/helm/helm-chart.js';
import { ObjectLink, refOf } from '../../shell/details.js';
import { Age, useNow } from '../../ui/age.js';
import { Card } from '../../ui/card.js';
import { CodeBlock } from '../../ui/code.js';
import { Facts } from '../../ui/facts.js';
import { Grid, Stack } from '../../ui/page.js';
import { Pager } from '../../ui/pager.js';
import { Empty, ErrorNotice, ErrorState, Loading, Notice } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { type Release, type ReleaseRevision, statusOfRevision } from './release.js';
import { type ManifestObject, objectsOf } from './release-content.js';
import { chartText } from './summary-text.js';
import { usePayloads, useSummary } from './use-payload.js';

const PAGE_SIZE = 50;
/** Twice Helm's default timeout. */
const STUCK_AFTER_MS = 10 * 60_000;
const CONDITION_TONES = { True: 'ok', False: 'error', Unknown: 'progress' } as const;

export function ReleaseOverview({ release }: { release: Release }): ReactElement {
  const [newest] = release.revisions;
  return (
    <Stack>
      {newest?.status.startsWith('pending-') && !release.helmChart && <StuckNotice revision={newest} />}
      <Grid>
        {newest && <RevisionCard revision={newest} />}
        {release.helmChart && <HelmChartCard helmChart={release.helmChart} />}
      </Grid>
      {newest && newest.status !== 'uninstalled' && <ObjectsCard namespace={release.namespace} revision={newest} />}
    </Stack>
  );
}

function StuckNotice({ revision: { number, secret } }: { revision: ReleaseRevision }): ReactElement | null {
  if (useNow() - Date.parse(secret.creationTimestamp!) < STUCK_AFTER_MS) return null;
  return (
    <Notice tone="warning" title="Helm may have been interrupted">
      Helm refuses upgrades while a revision is pending. If it no longer runs,{' '}
      {number > 1 ? 'roll back' : 'uninstall the release and install it again'}.
    </Notice>
  );
}

function RevisionCard({ revision }: { revision: ReleaseRevision }): ReactElement {
  const { data, error, isLoading } = useSummary(revision);
  const { tone, text } = statusOfRevision(revision);
  return (
    <Card title={`Revision ${revision.number}`}>
      <div className="stack" aria-busy={isLoading}>
        <Facts
          items={[
            [
              'Status',
              <Status key="status" tone={tone}>
                {text}
              </Status>,
            ],
            ['Chart', data && chartText(data)],
            ['App version', data?.appVersion],
            ['Updated', <Age key="age" time={revision.secret.creationTimestamp} ago />],
            ['Description', data?.description],
          ]}
        />
        {error && <ErrorNotice title="Could not read the revision" error={error} />}
      </div>
    </Card>
  );
}

function HelmChartCard({ helmChart: { metadata, spec, status = {} } }: { helmChart: HelmChart }): ReactElement {
  const { conditions = [], lastError, failures, nextAttemptTime } = status;
  const link = (
    <ObjectLink className="link" to={{ resource: HELM_CHART_TYPE, namespace: metadata.namespace, name: metadata.name }}>
      <Text>{`${metadata.namespace}/${metadata.name}`}</Text>
    </ObjectLink>
  );
  const conditionFacts = conditions.map(({ type, status: value, reason, message }) => {
    const fact = (
      <>
        <Status tone={CONDITION_TONES[value] ?? 'neutral'}>
          <Text>{reason ? `${value}: ${reason}` : value}</Text>
        </Status>
        {message && !(lastError && message.includes(lastError)) && (
          <p className="secondary">
            <Text>{message}</Text>
          </p>
        )}
      </>
    );
    return [type, fact] as const;
  });
  return (
    <Card title="HelmChart">
      <Stack gap={3}>
        <Facts
          items={[
            ['Name', link],
            ['Source', spec.chart ? [spec.chart, spec.version].filter(Boolean).join(' ') : 'An embedded archive'],
            ['Repository', spec.repo],
            ['Service account', spec.serviceAccountName],
            ['Suspended', spec.suspend && 'Yes'],
            ...conditionFacts,
            ['Failed attempts', failures || undefined],
            ['Next attempt', nextAttemptTime && new Date(nextAttemptTime).toLocaleString()],
          ]}
        />
        {lastError && (
          <Stack gap={1}>
            <h3>Last error</h3>
            <CodeBlock>{lastError}</CodeBlock>
          </Stack>
        )}
      </Stack>
    </Card>
  );
}

function ObjectsCard({ namespace, revision }: { namespace: string; revision: ReleaseRevision }): ReactElement {
  const { data, error } = usePayloads('objects', [revision], (payload) => structuredClone(objectsOf(payload)));
  const [offset, setOffset] = useState(0);
  const columns: Column<ManifestObject>[] = [
    { header: 'Kind', width: '30%', cell: ({ kind }) => kind },
    {
      header: 'Name',
      cell: (object) => (
        <ObjectLink className="link wrap" to={refOf({ ...object, namespace: object.namespace ?? namespace })} />
      ),
    },
  ];
  return (
    <Card flush title="Objects">
      {data ? (
        <>
          <Table
            label="Objects of the release"
            columns={columns}
            rows={data.slice(offset, offset + PAGE_SIZE)}
            rowKey={(_, at) => at}
            empty={<Empty title="The chart has no objects" />}
          />
          <Pager label="objects" offset={offset} size={PAGE_SIZE} total={data.length} onChange={setOffset} />
        </>
      ) : error ? (
        <ErrorState title="Could not list the objects" error={error} />
      ) : (
        <Loading />
      )}
    </Card>
  );
}
