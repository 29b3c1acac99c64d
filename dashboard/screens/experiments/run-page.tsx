import { type ReactElement, useMemo } from 'react';
import { resources } from '../../data/resource.js';
import { useObject } from '../../data/use-object.js';
import { useServerNow } from '../../data/use-server-now.js';
import { ObjectLink } from '../../shell/details.js';
import { Age } from '../../ui/age.js';
import { Card } from '../../ui/card.js';
import { Page } from '../../ui/page.js';
import { ErrorState, Loading, Notice } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { Text } from '../../ui/text.js';
import { FailureContext } from './failure-context.js';
import { HistoryCard } from './history-card.js';
import { type Run, RUN_STATES, type RunState, stateOf, titleOf, toRun } from './run.js';
import { TimelineCard } from './timeline-card.js';

const BREADCRUMB = [{ label: 'Experiments', href: '/experiments' }];

export function RunPage({ namespace, name }: { namespace: string; name: string }): ReactElement {
  const { data, error } = useObject(resources.configMaps, namespace, name);
  const run = useMemo(() => data && toRun(data), [data]);
  const nowMs = useServerNow([namespace]);
  if (!run)
    return (
      <Page title={name} breadcrumb={BREADCRUMB}>
        <Card>{error ? <ErrorState error={error} /> : <Loading />}</Card>
      </Page>
    );
  const state = stateOf(run, nowMs);
  return (
    <Page
      title={titleOf(run)}
      breadcrumb={BREADCRUMB}
      status={<Status tone={RUN_STATES[state].tone}>{RUN_STATES[state].text}</Status>}
      description={<Origin run={run} />}
    >
      <Explanation state={state} record={run.record} />
      {run.record && <TimelineCard record={run.record} state={state} />}
      {run.record && <HistoryCard record={run.record} />}
    </Page>
  );
}

function Origin({ run: { namespace, name, createdAtMs, record } }: { run: Run }): ReactElement {
  return (
    <span className="wrap">
      Started <Age time={createdAtMs} ago /> in <Text>{namespace}</Text>
      {record && ` with seed ${record.seed}`} ·{' '}
      <ObjectLink className="link experiment-source" to={{ resource: 'configmaps', namespace, name }}>
        ConfigMap
      </ObjectLink>
    </span>
  );
}

function Explanation({ state, record }: { state: RunState; record: Run['record'] }): ReactElement {
  return (
    <>
      {state === 'unreadable' && (
        <Notice tone="warning" title="This record cannot be read">
          It was edited, or written by a newer Troupe.
        </Notice>
      )}
      {state === 'unknown' && (
        <Notice tone="warning" title="The command has stopped reporting">
          It was killed, or cannot reach the API. The timeline ends at its last report, and faults expire on their own.
        </Notice>
      )}
      {record?.reason && (
        <Notice
          tone={state === 'not started' ? 'warning' : 'error'}
          title={state === 'not started' ? 'No fault was injected' : 'The experiment failed'}
        >
          <span className="wrap">
            <Text>{record.reason}</Text>
          </span>
          <FailureContext record={record} />
        </Notice>
      )}
    </>
  );
}
