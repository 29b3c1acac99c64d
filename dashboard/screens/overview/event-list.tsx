/** Rows of a window of events, as a compact list. */
import type { ReactElement, ReactNode } from 'react';
import type { Window, WindowCell, WindowRow } from '../../../schemas/windows/window.js';
import { cellText } from '../../data/use-window.js';
import { Age } from '../../ui/age.js';
import { StatusIcon } from '../../ui/status.js';
import { Text, visibleText } from '../../ui/text.js';
import { EventObjectLink } from '../events/event-object-link.js';
import './overview.css';

export const cellOf = ({ columns }: Window, { cells }: WindowRow, column: string): WindowCell | undefined =>
  cells[columns.findIndex(({ name }) => name === column)];

export function EventList({
  window,
  rows,
  empty,
  isBrief,
}: {
  window: Window;
  rows: readonly WindowRow[];
  empty: ReactNode;
  /** One line per event. */
  isBrief?: boolean;
}): ReactElement {
  if (rows.length === 0) return <>{empty}</>;
  return (
    <ul>
      {rows.map((row) => {
        const object = cellText(cellOf(window, row, 'Object'));
        const [resource = '', ...name] = object.split('/');
        const message = cellText(cellOf(window, row, 'Message'));
        const seen = cellOf(window, row, 'Last Seen');
        return (
          <li key={row.key} className="overview-row">
            <StatusIcon tone={row.health === 'warning' ? 'warning' : 'neutral'} label={row.status} />
            <span
              className={isBrief ? 'spacer truncate' : 'spacer wrap'}
              title={isBrief ? visibleText(message) : undefined}
            >
              <EventObjectLink
                className="overview-name"
                eventName={row.name}
                object={{ resource, namespace: row.namespace, name: name.join('/') }}
              >
                <Text>{object}</Text>
              </EventObjectLink>{' '}
              <span className="secondary">
                <Text>{message}</Text>
              </span>
            </span>
            <span className="muted small overview-end">
              <Age time={typeof seen === 'object' ? seen?.sinceMs : undefined} ago />
            </span>
          </li>
        );
      })}
    </ul>
  );
}
