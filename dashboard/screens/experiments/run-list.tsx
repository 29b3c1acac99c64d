import { type ReactElement, useMemo } from 'react';
import { Link } from 'wouter';
import { EXPERIMENT_RECORD_LABEL } from '../../../schemas/chaos/experiment-record.js';
import { resources } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import { useServerNow } from '../../data/use-server-now.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { Age } from '../../ui/age.js';
import { Card } from '../../ui/card.js';
import { CommandLine } from '../../ui/code.js';
import { Page, Stack } from '../../ui/page.js';
import { Empty, ErrorState, Loading, Notice } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { type Run, RUN_STATES, runPath, type RunState, secondsText, stateOf, titleOf, toRun } from './run.js';

type Row = Run & { readonly state: RunState };

/** Each row downloads its whole record. */
const RUNS_MAX = 200;

const COLUMNS: readonly Column<Row>[] = [
  {
    header: 'Experiment',
    cell: (row) => (
      <Link className="experiment-name wrap" href={runPath(row)}>
        <Text>{titleOf(row)}</Text>
      </Link>
    ),
  },
  { header: 'Namespace', wide: true, cell: ({ namespace }) => namespace },
  { header: 'Result', cell: ({ state }) => <Status tone={RUN_STATES[state].tone}>{RUN_STATES[state].text}</Status> },
  {
    header: 'Steps',
    align: 'right',
    wide: true,
    cell: ({ record }) => (record ? record.steps.length + record.omittedSteps : '–'),
  },
  {
    header: 'Duration',
    align: 'right',
    wide: true,
    cell: ({ record }) => (record ? secondsText(record.elapsedMs) : '–'),
  },
  { header: 'Started', align: 'right', cell: ({ createdAtMs }) => <Age time={createdAtMs} ago /> },
];

export function RunList(): ReactElement {
  const namespaces = useNamespaces();
  const labelSelector = `${EXPERIMENT_RECORD_LABEL}=true`;
  const { data, error } = useList(resources.configMaps, { namespaces, labelSelector, limit: RUNS_MAX });
  const runs = useMemo(() => data?.items.map(toRun).sort((a, b) => b.createdAtMs - a.createdAtMs), [data]);
  const nowMs = useServerNow(namespaces);
  const rows = runs?.map((run): Row => ({ ...run, state: stateOf(run, nowMs) }));
  return (
    <Page title="Experiments" description="The latest chaos experiments of each namespace, and what their checks saw">
      {data?.isTruncated && <Notice title="Not all runs are listed">Choose a namespace to see the others.</Notice>}
      <Card flush>
        {rows && <Table label="Experiments" columns={COLUMNS} rows={rows} rowKey={runPath} empty={<NoRuns />} />}
        {!rows && (error ? <ErrorState error={error} /> : <Loading />)}
      </Card>
    </Page>
  );
}

function NoRuns(): ReactElement {
  return (
    <Empty icon="experiments" title="No experiments yet">
      <Stack gap={3}>
        <p>Run a plan that has a steady state. Its timeline appears here while it runs.</p>
        <CommandLine command="troupe chaos run --plan FILE" />
      </Stack>
    </Empty>
  );
}
