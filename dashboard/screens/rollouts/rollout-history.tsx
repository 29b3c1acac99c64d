/** A workload's revisions, and the differences between any two. */
import { type ReactElement, Suspense } from 'react';
import { podsOfRevision } from '../../../health/revision-health.js';
import type { Revision } from '../../../schemas/workloads/revisions.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { lazyComponent } from '../../shell/screens.js';
import { setQueryParams, useQueryParam } from '../../shell/url-state.js';
import { Age } from '../../ui/age.js';
import { Button } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { Select } from '../../ui/inputs.js';
import { Row, Stack } from '../../ui/page.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { Badge } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { RollbackButton } from './rollout-actions.js';
import { useRevisions } from './use-revisions.js';
import { imagesOf, shortImage } from './workload.js';
import './rollouts.css';

const TemplateDiff = lazyComponent(async () => (await import('./template-diff.js')).TemplateDiff);
const CAUSE_LENGTH_MAX = 200;

export function RolloutHistory({ workload }: { workload: KubeObject }): ReactElement {
  const { data: revisions, error } = useRevisions(workload);
  const [[toText], [fromText, setFrom]] = [useQueryParam('revision'), useQueryParam('from')];
  if (!revisions) return error ? <ErrorState error={error} /> : <Loading />;
  const [newest] = revisions;
  if (!newest) return <Empty title="No revisions yet" />;
  const find = (text: string) => revisions.find(({ number }) => String(number) === text);
  const to = find(toText) ?? newest;
  const others = revisions.filter((revision) => revision !== to);
  const from =
    others.find((revision) => revision === find(fromText)) ??
    others.find(({ number }) => number < to.number) ??
    others.at(-1);
  const actionsOf = (revision: Revision): ReactElement => (
    <div className="row revision-actions">
      {others.length > 0 && (
        <Button
          size="small"
          variant="ghost"
          icon="diff"
          aria-label={`Diff of revision ${revision.number}`}
          onClick={() => setQueryParams({ revision: String(revision.number), from: '' })}
        >
          Diff
        </Button>
      )}
      {revision !== newest && <RollbackButton size="small" workload={workload} to={revision} />}
    </div>
  );
  const columns: Column<Revision>[] = [
    {
      header: 'Revision',
      cell: (revision) => (
        <Row>
          <strong className="numeric">{revision.number}</strong>
          {revision === newest && <Badge>Current</Badge>}
        </Row>
      ),
    },
    {
      header: 'Images',
      cell: ({ template }) => (
        <code className="wrap">
          <Text>{imagesOf(template).map(shortImage).join(', ')}</Text>
        </code>
      ),
    },
    {
      header: 'Change cause',
      wide: true,
      cell: ({ changeCause }) => (
        <span className="secondary wrap">
          <Text>{changeCause?.slice(0, CAUSE_LENGTH_MAX) ?? '–'}</Text>
        </span>
      ),
    },
    ...(podsOfRevision(newest)
      ? [
          {
            header: 'Ready',
            align: 'right',
            wide: true,
            cell: (revision: Revision) => {
              const pods = podsOfRevision(revision);
              return pods?.existing ? `${pods.ready}/${pods.existing}` : '–';
            },
          } as const,
        ]
      : []),
    {
      header: 'Created',
      align: 'right',
      wide: true,
      cell: ({ time }) => <Age time={time} ago />,
    },
    { header: '', cell: actionsOf },
  ];
  return (
    <Stack>
      <Card flush>
        <Table
          label="Revisions"
          columns={columns}
          rows={revisions}
          rowKey={({ source }) => source.metadata.uid}
          selected={(revision) => others.length > 0 && revision === to}
        />
      </Card>
      {from && (
        <Card
          title={`Changes in revision ${to.number}`}
          actions={
            <Select
              label="Compare with"
              value={String(from.number)}
              onChange={setFrom}
              options={others.map(({ number }) => ({
                value: String(number),
                label: `Compared with revision ${number}`,
              }))}
            />
          }
        >
          <Suspense fallback={<Loading />}>
            <TemplateDiff from={from.template} to={to.template} />
          </Suspense>
        </Card>
      )}
    </Stack>
  );
}
