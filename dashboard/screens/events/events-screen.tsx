import { type ReactElement, useRef, useState } from 'react';
import { resources } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import { serverNow, useWindow } from '../../data/use-window.js';
import { ObjectLink } from '../../shell/details.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { setQueryParams, useQueryParam } from '../../shell/url-state.js';
import { Button } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { Icon } from '../../ui/icon.js';
import { SearchInput, Segmented } from '../../ui/inputs.js';
import { Page, Toolbar } from '../../ui/page.js';
import { Pager } from '../../ui/pager.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { Badge, StatusIcon } from '../../ui/status.js';
import { Text } from '../../ui/text.js';
import { EventHistogram, formatClock } from './event-histogram.js';
import { EventObjectLink } from './event-object-link.js';
import { eventMoments, type Moment, newestFirst, rolloutMoments } from './timeline.js';
import './events.css';

const PAGE_ROWS = 100;
/** How long the cluster keeps Events. */
const EVENT_TTL_MS = 3_600_000;
const CONTROLLER_REVISIONS = { group: 'apps', version: 'v1', plural: 'controllerrevisions' };
const SHOWN = [
  { value: 'all', label: 'All' },
  { value: 'warnings', label: 'Warnings' },
  { value: 'rollouts', label: 'Rollouts' },
] as const;

function useRollouts(search: string): { moments: Moment[]; isTruncated: boolean; isLoading: boolean } {
  const options = { namespaces: useNamespaces(), metadataOnly: true, limit: 2_000 };
  const [sets, revisions] = [useList(resources.replicaSets, options), useList(CONTROLLER_REVISIONS, options)];
  const words = search.toLowerCase().split(/\s+/);
  const matches = ({ reason, object, message }: Moment): boolean =>
    words.every((word) =>
      `${reason} ${object.namespace} ${object.resource}/${object.name} ${message}`.toLowerCase().includes(word),
    );
  const all = [
    ...rolloutMoments('replicasets.apps', sets.data?.items ?? []),
    ...rolloutMoments('controllerrevisions.apps', revisions.data?.items ?? []),
  ];
  return {
    moments: all.filter(matches).sort(newestFirst),
    isTruncated: Boolean(sets.data?.isTruncated || revisions.data?.isTruncated),
    isLoading: sets.isLoading,
  };
}

export function EventsScreen(): ReactElement {
  const [[search], [shown], [offsetText]] = [
    useQueryParam('filter'),
    useQueryParam('show', 'all'),
    useQueryParam('offset'),
  ];
  const offset = /^\d{1,8}$/.test(offsetText) ? Number(offsetText) : 0;
  const namespaces = useNamespaces();
  const status = shown === 'warnings' ? ['Warning'] : undefined;
  const onlyRollouts = shown === 'rollouts';
  const { data, error } = useWindow(
    onlyRollouts
      ? undefined
      : { resource: resources.events, namespaces, search, status, sortBy: 'Last Seen', offset, limit: PAGE_ROWS },
  );
  const rollouts = useRollouts(search);
  const total = onlyRollouts ? rollouts.moments.length : (data?.total ?? 0);
  const events = data ? eventMoments(data) : [];
  // Each page has the rollouts of its own period.
  const fromMs = offset + PAGE_ROWS < total ? (events.at(-1)?.atMs ?? 0) : serverNow() - EVENT_TTL_MS;
  const untilMs = offset > 0 ? (events[0]?.atMs ?? 0) : Number.POSITIVE_INFINITY;
  const beside = status
    ? []
    : rollouts.moments.filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs).slice(0, PAGE_ROWS);
  const moments = onlyRollouts
    ? rollouts.moments.slice(offset, offset + PAGE_ROWS)
    : [...events, ...beside].sort(newestFirst);
  const change = (changes: Record<string, string>): void => setQueryParams({ offset: '', ...changes });

  const drawTimeline = (): ReactElement => {
    if (onlyRollouts ? rollouts.isLoading : !data) return error ? <ErrorState error={error} /> : <Loading />;
    if (moments.length > 0)
      return (
        <>
          <EventHistogram moments={moments} />
          <Timeline moments={moments} />
        </>
      );
    if (search)
      return (
        <Empty
          icon="search"
          title="Nothing matches"
          action={<Button onClick={() => change({ filter: '' })}>Clear filter</Button>}
        />
      );
    return (
      <Empty icon="events" title={status ? 'No warnings' : onlyRollouts ? 'No rollouts' : 'No events'}>
        {!onlyRollouts && 'The cluster keeps events for an hour.'}
      </Empty>
    );
  };
  return (
    <Page title="Events" description="What happened, newest first, with the rollouts of the same period.">
      <Toolbar>
        <SearchInput label="Filter events" value={search} onChange={(filter) => change({ filter })} />
        <Segmented label="Show" value={shown} onChange={(show) => change({ show })} options={SHOWN} />
        {rollouts.isTruncated && (
          <span className="muted small">Some rollouts are left out. Select a namespace to see them.</span>
        )}
      </Toolbar>
      <Card flush>
        {drawTimeline()}
        <Pager
          label={onlyRollouts ? 'rollouts' : 'events'}
          offset={offset}
          size={PAGE_ROWS}
          total={total}
          onChange={(next) => change({ offset: next ? String(next) : '' })}
        />
      </Card>
    </Page>
  );
}

/** Rows stand still while the pointer is over them. */
function Timeline({ moments }: { moments: readonly Moment[] }): ReactElement {
  const [isHeld, setHeld] = useState(false);
  const view = location.search;
  const shown = useRef({ moments, view });
  if (!isHeld || shown.current.view !== view) {
    if (isHeld) setHeld(false);
    shown.current = { moments, view };
  }
  const rows = shown.current.moments;
  const dayOf = (moment: Moment | undefined) =>
    new Date(moment?.atMs ?? Date.now()).toLocaleDateString(undefined, { dateStyle: 'medium' });
  return (
    <ol
      className="timeline"
      aria-label="Timeline"
      onPointerMove={({ pointerType }) => setHeld(pointerType === 'mouse')}
      onPointerLeave={() => setHeld(false)}
    >
      {rows.map((moment, index) => (
        <TimelineItem
          key={moment.key}
          moment={moment}
          day={dayOf(moment) === dayOf(rows[index - 1]) ? undefined : dayOf(moment)}
        />
      ))}
    </ol>
  );
}

function SubjectLink({ moment: { object, workload, source } }: { moment: Moment }): ReactElement {
  const label = (
    <>
      <span className="muted">
        {object.namespace} · <Text>{object.resource}</Text>/
      </span>
      <Text>{object.name}</Text>
    </>
  );
  if (workload) return <ObjectLink to={workload}>{label}</ObjectLink>;
  return (
    <EventObjectLink eventName={source.name} object={object}>
      {label}
    </EventObjectLink>
  );
}

function TimelineItem({ moment, day }: { moment: Moment; day: string | undefined }): ReactElement {
  const { atMs, kind, reason, object, message, count, source } = moment;
  return (
    <li data-kind={kind}>
      {day && <strong className="timeline-day small">{day}</strong>}
      <time className="muted small" dateTime={new Date(atMs).toISOString()}>
        {formatClock(atMs)}
      </time>
      <span className="timeline-mark">
        {kind === 'rollout' ? (
          <Icon name="applications" size={14} />
        ) : (
          <StatusIcon
            tone={kind === 'warning' ? 'warning' : 'neutral'}
            label={kind === 'warning' ? 'Warning' : undefined}
          />
        )}
      </span>
      <ObjectLink className="timeline-reason truncate" to={source}>
        <Text>{reason || 'Event'}</Text>
      </ObjectLink>
      <span className="timeline-object truncate" title={`${object.namespace}: ${object.resource}/${object.name}`}>
        {object.name && <SubjectLink moment={moment} />}
      </span>
      <span className="timeline-message secondary wrap">
        <Text>{message}</Text> {count > 1 && <Badge>{count.toLocaleString('en')} times</Badge>}
      </span>
    </li>
  );
}
