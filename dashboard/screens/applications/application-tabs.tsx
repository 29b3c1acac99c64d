/** The tabs of an application, other than its overview. */
import type { ReactElement } from 'react';
import { controllerOf, type KubeObject } from '../../../schemas/meta/object.js';
import type { Problem } from '../../../schemas/problems/problem.js';
import { stackLabels } from '../../../schemas/stacks/stack-labels.js';
import { replicaCountsOf, updatedReadyOf } from '../../../health/replica-counts.js';
import { resources } from '../../data/resource.js';
import { cellText, useWindow } from '../../data/use-window.js';
import { Card } from '../../ui/card.js';
import { Meter } from '../../ui/meter.js';
import { Grid, Stack } from '../../ui/page.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { UsageCharts } from '../charts/usage-charts.js';
import { LogViewer } from '../logs/log-viewer.js';
import { containersOf } from '../logs/log-runs.js';
import { useUrlLogFilter } from '../logs/use-log-filter.js';
import { cellOf, EventList } from '../overview/event-list.js';
import { RolloutHistory } from '../rollouts/rollout-history.js';
import { podSelectorOf, workloadId } from '../rollouts/workload.js';
import { isStack, stackOf } from './stack.js';
import { isAboutWorkload } from './event-subjects.js';
import { faultNote } from './application.js';
import { WorkloadCard } from './workload-card.js';

/** Each workload is a search of its own, and the server runs eight at once for a user. */
export const MERGED_LOGS_MAX = 6;

export function RolloutsTab({
  workload,
  problems,
}: {
  workload: KubeObject | undefined;
  problems: readonly Problem[];
}): ReactElement {
  if (!workload)
    return <Empty title="No rollouts">Only Deployments, StatefulSets and DaemonSets have revisions.</Empty>;
  const counts = replicaCountsOf(workload);
  const { wanted, ready } = counts;
  return (
    <Stack>
      <WorkloadCard workload={workload} problems={problems}>
        <Grid min={220}>
          {(
            [
              ['Updated and ready pods', updatedReadyOf(counts), ''],
              ['Ready pods', ready, faultNote([workload], problems)],
            ] as const
          ).map(([label, value, note]) => (
            <div key={label} className="rollout-progress">
              <span className="secondary small">{label}</span>
              <Meter
                label={label}
                value={value}
                max={wanted}
                text={`${value}/${wanted}${note}`}
                tone={note ? 'warning' : value >= wanted ? 'ok' : 'progress'}
              />
            </div>
          ))}
        </Grid>
      </WorkloadCard>
      <RolloutHistory workload={workload} />
    </Stack>
  );
}

export function LogsTab({ name, workloads }: { name: string; workloads: readonly KubeObject[] }): ReactElement {
  const namespace = workloads[0]!.metadata.namespace!;
  const filterState = useUrlLogFilter();
  // One search covers a stack, however many services it has.
  const scopes =
    workloads.length > 1 && isStack(workloads)
      ? [{ namespace, labelSelector: `${stackLabels.stack}=${stackOf(workloads[0]!)}` }]
      : workloads.map((workload) => ({ namespace, owner: workloadId(workload) }));
  return (
    <div className="card application-logs">
      <LogViewer
        key={JSON.stringify(scopes)}
        name={name}
        scopes={scopes}
        filterState={filterState}
        containers={workloads.flatMap(containersOf)}
      />
    </div>
  );
}

export function MetricsTab({ workload, jobs }: { workload: KubeObject; jobs: readonly KubeObject[] }): ReactElement {
  const own = jobs
    .filter((job) => controllerOf(job)?.uid === workload.metadata.uid)
    .map(({ metadata }) => metadata.name);
  const labelSelector = own.length > 0 ? `batch.kubernetes.io/job-name in (${own.join(',')})` : podSelectorOf(workload);
  if (labelSelector === '') return <Empty icon="chart" title="No Jobs yet" />;
  return <UsageCharts target={{ namespace: workload.metadata.namespace!, labelSelector }} />;
}

export function EventsTab({ workload }: { workload: KubeObject }): ReactElement {
  const { namespace = '', name } = workload.metadata;
  const { data, error } = useWindow({
    resource: resources.events,
    namespaces: [namespace],
    search: `/${name}`,
    sortBy: 'Last Seen',
    limit: 200,
  });
  if (!data) return error ? <ErrorState error={error} /> : <Loading />;
  const rows = data.rows.filter((row) => isAboutWorkload(cellText(cellOf(data, row, 'Object')), workload));
  return (
    <Card flush>
      <EventList window={data} rows={rows} empty={<Empty icon="events" title="No recent events" />} />
    </Card>
  );
}
