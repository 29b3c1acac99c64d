/** One application: its tree, rollouts, logs, usage and events. */
import type { ReactElement } from 'react';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { hasRollouts } from '../../../health/workload-health.js';
import type { Live } from '../../data/live.js';
import { useShortcut } from '../../shell/shortcuts.js';
import { setQueryParams, useQueryParam } from '../../shell/url-state.js';
import { LinkButton } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { Select } from '../../ui/inputs.js';
import { Page, Stack } from '../../ui/page.js';
import { Empty, ErrorState, Loading, Notice } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { Tabs } from '../../ui/tabs.js';
import { plural } from '../../ui/text.js';
import { setUrlLogFilter } from '../logs/use-log-filter.js';
import { ProblemList } from '../overview/problem-list.js';
import { workloadId } from '../rollouts/workload.js';
import { type Application, groupApplications, INSTANCE_LABEL, problemsOf, statusOf, toneOf } from './application.js';
import { originOf } from './application-origin.js';
import { EventsTab, LogsTab, MERGED_LOGS_MAX, MetricsTab, RolloutsTab } from './application-tabs.js';
import { displayNameOf, isStack, isStackService } from './stack.js';
import { StackServices } from './stack-services.js';
import { useApplicationProblems } from './use-application-problems.js';
import { useWorkloads } from './use-workloads.js';
import { WorkloadTree } from './workload-tree.js';
import { StackButtons } from '../../stacks/stack-buttons.js';

const TABS = [
  { id: 'overview', label: 'Overview' },
  { id: 'rollouts', label: 'Rollouts' },
  { id: 'logs', label: 'Logs' },
  { id: 'metrics', label: 'Metrics' },
  { id: 'events', label: 'Events' },
] as const;
const BREADCRUMB = [{ label: 'Applications', href: '/applications' }];
/** Each tree holds a few streams open. */
const TREES_MAX = 20;

/** Also finds the application of a workload with that name. `id` is a hint such as `Deployment/web`. */
function useApplication(
  namespace: string,
  name: string,
  id: string,
): Live<Application> & { readonly jobs: readonly KubeObject[] } {
  const all = useWorkloads({ namespace });
  const isLarge = all.data?.isTruncated;
  const labeled = useWorkloads(isLarge ? { namespace, labelSelector: `${INSTANCE_LABEL}=${name}` } : undefined);
  const named = useWorkloads(isLarge ? { namespace, fieldSelector: `metadata.name=${name}` } : undefined);
  const lists = [all, labeled, named];
  const items = [
    ...new Map(lists.flatMap(({ data }) => data?.items ?? []).map((item) => [item.metadata.uid, item])).values(),
  ];
  const applications = groupApplications(items);
  const having = (test: (workload: KubeObject) => boolean) =>
    applications.find(({ workloads }) => workloads.some(test));
  const data =
    having((workload) => workloadId(workload) === id && workload.metadata.name === name) ??
    applications.find((application) => application.name === name) ??
    having(({ metadata }) => metadata.name === name);
  return {
    data,
    error: all.error,
    isLoading: lists.some((list) => list.isLoading),
    jobs: items.filter(({ kind }) => kind === 'Job'),
  };
}

export function ApplicationPage({ namespace, name }: { namespace: string; name: string }): ReactElement {
  const [[tabText], [id]] = [useQueryParam('tab'), useQueryParam('workload')];
  const { data: application, error, isLoading, jobs } = useApplication(namespace, name, id);
  const tab = TABS.find((each) => each.id === tabText)?.id ?? 'overview';
  const problems = useApplicationProblems([namespace], application?.workloads, { withLogs: true });
  useShortcut('l', 'Show the logs', () => setQueryParams({ tab: 'logs' }));
  if (!application) {
    const missing = (
      <Empty
        icon="search"
        title="No such application"
        action={<LinkButton href="/applications">All applications</LinkButton>}
      >
        It may have been deleted.
      </Empty>
    );
    return (
      <Page title={name} breadcrumb={BREADCRUMB}>
        <Card>{error ? <ErrorState error={error} /> : isLoading ? <Loading /> : missing}</Card>
      </Page>
    );
  }
  const { workloads } = application;
  const own = problemsOf(workloads, problems);
  const { status, health } = statusOf(workloads, own);
  const choices = tab === 'rollouts' ? workloads.filter(({ kind }) => hasRollouts(kind)) : workloads;
  const offersAll =
    tab === 'overview' || (tab === 'logs' && (isStack(workloads) || workloads.length <= MERGED_LOGS_MAX));
  const chosen = choices.find((workload) => workloadId(workload) === id) ?? (offersAll ? undefined : choices[0]);
  const options = [
    ...(offersAll ? [{ value: '', label: isStack(workloads) ? 'All services' : 'All workloads' }] : []),
    ...choices.map((workload) => ({
      value: workloadId(workload),
      label: isStack(workloads) ? displayNameOf(workload) : `${workload.metadata.name} (${workload.kind})`,
    })),
  ];
  const choose = (workload: string): void => {
    setQueryParams({ workload, revision: '', from: '' });
    setUrlLogFilter({ pod: '', container: '', attempt: '' });
  };
  const picker = choices.length > 1 && tab !== 'overview' && (
    <Select label="Workload" options={options} value={chosen ? workloadId(chosen) : ''} onChange={choose} />
  );
  const ordered = chosen ? [chosen, ...workloads.filter((workload) => workload !== chosen)] : workloads;
  return (
    <Page
      title={application.name}
      breadcrumb={[...BREADCRUMB, { label: namespace, href: `/applications?filter=${namespace}/` }]}
      status={<Status tone={toneOf(health)}>{status}</Status>}
      description={originOf(workloads)}
      actions={
        <>
          {picker}
          <StackButtons workloads={workloads.filter(isStackService)} isWholeStack />
        </>
      }
      fill={tab === 'logs'}
    >
      <Tabs
        label="Application"
        tabs={TABS}
        value={tab}
        onChange={(next) => setQueryParams({ tab: next === 'overview' ? '' : next })}
        fill={tab === 'logs'}
      >
        {tab === 'overview' && (
          <Stack>
            {own.length > 0 && (
              <Card flush title={plural(own.length, 'problem')}>
                <ProblemList problems={own} />
              </Card>
            )}
            {isStack(workloads) && <StackServices workloads={workloads} problems={own} />}
            {ordered.slice(0, TREES_MAX).map((workload) => (
              <WorkloadTree key={workload.metadata.uid} workload={workload} problems={own} jobs={jobs} />
            ))}
            {ordered.length > TREES_MAX && (
              <Notice action={<Select label="Show first" options={options} value={id} onChange={choose} />}>
                Only {TREES_MAX} of {ordered.length} workloads are shown. Choose another one to see it.
              </Notice>
            )}
          </Stack>
        )}
        {tab === 'rollouts' && <RolloutsTab workload={chosen} problems={own} />}
        {tab === 'logs' && (
          <LogsTab name={chosen?.metadata.name ?? application.name} workloads={chosen ? [chosen] : workloads} />
        )}
        {tab === 'metrics' && <MetricsTab workload={chosen!} jobs={jobs} />}
        {tab === 'events' && <EventsTab workload={chosen!} />}
      </Tabs>
    </Page>
  );
}
