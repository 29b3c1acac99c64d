/** The lower half of the overview. */
import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { keyOf } from '../../../schemas/meta/object.js';
import type { Problem } from '../../../schemas/problems/problem.js';
import { resources } from '../../data/resource.js';
import { cellText, useWindow } from '../../data/use-window.js';
import { LinkButton } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { StatusIcon } from '../../ui/status.js';
import { Text } from '../../ui/text.js';
import { statusOfProblem, toneOf, workloadPath } from '../applications/application.js';
import { shortImage } from '../rollouts/workload.js';
import { cellOf, EventList } from './event-list.js';

const ROWS = 8;
/** The events of these kinds only repeat what happened to their owners. */
const NOT_CHANGES = ['Pod', 'ReplicaSet', 'Endpoints', 'EndpointSlice']
  .map((kind) => `involvedObject.kind!=${kind}`)
  .join(',');

export function RecentChanges({ namespaces }: { namespaces: readonly string[] }): ReactElement {
  const { data, error } = useWindow({
    resource: resources.events,
    namespaces,
    fieldSelector: NOT_CHANGES,
    sortBy: 'Last Seen',
    limit: 60,
  });
  const byObject = Map.groupBy(data?.rows ?? [], (row) => `${row.namespace}/${cellText(cellOf(data!, row, 'Object'))}`);
  const latest = [...byObject.values()].slice(0, ROWS).map(([row]) => row!);
  return (
    <Card
      title="Recent changes"
      flush
      actions={
        <LinkButton size="small" variant="ghost" href="/events">
          All events
        </LinkButton>
      }
    >
      {data ? (
        <EventList window={data} rows={latest} isBrief empty={<Empty icon="clock" title="No recent changes" />} />
      ) : error ? (
        <ErrorState error={error} />
      ) : (
        <Loading />
      )}
    </Card>
  );
}

export function Deployments({
  namespaces,
  problems,
}: {
  namespaces: readonly string[];
  problems: readonly Problem[];
}): ReactElement {
  const { data, error } = useWindow({ resource: resources.deployments, namespaces, sortBy: 'Health', limit: ROWS });
  // A rollout whose new pods crash is only "Progressing" until its deadline.
  const rows = data?.rows.map((row) => {
    const problem = problems.find(
      ({ owner }) => owner.kind === 'Deployment' && keyOf(owner.namespace, owner.name) === row.key,
    );
    return problem ? { ...row, ...statusOfProblem(problem) } : row;
  });
  return (
    <Card
      title="Deployments"
      flush
      actions={
        <LinkButton size="small" variant="ghost" href="/applications">
          All applications
        </LinkButton>
      }
    >
      {!data && (error ? <ErrorState error={error} /> : <Loading />)}
      {data?.total === 0 && <Empty title="No Deployments" />}
      <ul>
        {rows?.map((row) => (
          <li key={row.key} className="overview-row">
            <StatusIcon tone={toneOf(row.health)} label={row.status} />
            <Link className="overview-name truncate" href={workloadPath({ ...row, kind: 'Deployment' })}>
              <Text>{row.key}</Text>
            </Link>
            <span className="muted small truncate spacer">
              <Text>
                {cellText(cellOf(data!, row, 'Images'))
                  .split(',')
                  .map(shortImage)
                  .join(', ')}
              </Text>
            </span>
            <span className="muted small numeric overview-end">
              {row.health !== 'ok' && (
                <>
                  <Text>{row.status}</Text> ·{' '}
                </>
              )}
              {cellText(cellOf(data!, row, 'Ready'))}
            </span>
          </li>
        ))}
      </ul>
    </Card>
  );
}
