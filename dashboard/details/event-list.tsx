import type { ReactElement } from 'react';
import type { Event } from '../../schemas/meta/object.js';
import type { Target } from '../actions/target.js';
import type { Live } from '../data/live.js';
import { resources } from '../data/resource.js';
import { useList } from '../data/use-list.js';
import type { ObjectList } from '../data/watched-list.js';
import { Age } from '../ui/age.js';
import { Empty, ErrorState, Loading } from '../ui/states.js';
import { Badge, Status } from '../ui/status.js';
import { Text } from '../ui/text.js';

const lastSeen = (event: Event): string =>
  event.series?.lastObservedTime ?? event.lastTimestamp ?? event.eventTime ?? event.metadata.creationTimestamp;

/** Events of cluster-scoped objects are in the namespace `default`. */
export function useEventsOf({ kind, object: { metadata } }: Target): Live<ObjectList<Event>> {
  const fieldSelector = `involvedObject.kind=${kind.kind},involvedObject.name=${metadata.name.replace(/[\\,=]/g, '\\$&')}`;
  const events = useList<Event>(resources.events, {
    namespace: metadata.namespace ?? 'default',
    fieldSelector,
    limit: 200,
  });
  // Another API group may have a kind of the same name. A field selector would also have to name the version.
  const isOwn = ({ involvedObject: { apiVersion } }: Event): boolean =>
    !apiVersion || (apiVersion.split('/').at(-2) ?? '') === kind.group;
  return { ...events, data: events.data && { ...events.data, items: events.data.items.filter(isOwn) } };
}

export function EventList({ events: { data, error } }: { events: Live<ObjectList<Event>> }): ReactElement {
  if (!data) return error ? <ErrorState error={error} /> : <Loading />;
  if (data.items.length === 0) return <Empty icon="events" title="No recent events" />;
  return (
    <ul className="details-section details-list">
      {data.items
        .toReversed()
        .toSorted((a, b) => lastSeen(b).localeCompare(lastSeen(a)))
        .map((event) => {
          const count = event.series?.count ?? event.count ?? 1;
          return (
            <li key={event.metadata.uid}>
              <div className="row">
                <Status tone={event.type === 'Warning' ? 'warning' : 'neutral'}>
                  <Text>{event.reason}</Text>
                </Status>
                {count > 1 && <Badge>{count} times</Badge>}
                <span className="spacer" />
                <span className="muted small">
                  <Age time={lastSeen(event)} ago />
                </span>
              </div>
              <p className="details-note">
                <Text>{event.message}</Text>
              </p>
            </li>
          );
        })}
      {data.isTruncated && <li className="muted">There are more events than fit here.</li>}
    </ul>
  );
}
