import { memo, type ReactElement } from 'react';
import type { LogRow } from '../../../schemas/dashboard/log-timeline.js';
import { gapCauses } from '../../../schemas/logs/log-run.js';
import type { FoundGap } from '../../../schemas/logs/log-search.js';
import { plural, Text, visibleText } from '../../ui/text.js';
import { shortPodName } from '../rollouts/workload.js';
import { LogText } from './log-text.js';

export interface RowLook {
  readonly highlight: string;
  readonly isRaw: boolean;
  readonly showsPod: boolean;
  readonly showsContainer: boolean;
}

const SERIES = 6;
const clock = new Intl.DateTimeFormat('en', {
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  hourCycle: 'h23',
});
const calendar = new Intl.DateTimeFormat('en', { month: 'short', day: 'numeric' });

/** Local time, with the date unless it is today's. */
function formatTime(time: string): string {
  const date = new Date(time);
  if (Number.isNaN(date.getTime())) return '';
  return `${date.toDateString() === new Date().toDateString() ? '' : `${calendar.format(date)} `}${clock.format(date)}`;
}

function colorOf(pod: string): string {
  let hash = 0;
  for (let at = 0; at < pod.length; at++) hash = (hash * 31 + pod.charCodeAt(at)) % 9_973;
  return `var(--series-${(hash % SERIES) + 1})`;
}

function describeGap({ lines, since, until, reason }: FoundGap): string {
  const missing = lines === undefined ? 'Lines' : plural(lines, 'line');
  return `${missing} missing from ${formatTime(since)} to ${formatTime(until)}: ${gapCauses[reason] ?? reason}`;
}

export const LogRowView = memo(function LogRowView({ row, ...look }: RowLook & { row: LogRow }): ReactElement {
  const { item, time } = row;
  const origin = [look.showsPod && shortPodName(item.pod), look.showsContainer && item.container]
    .filter(Boolean)
    .join('/');
  return (
    <div data-row={row.id}>
      {row.isRestart && (
        <div className="log-restart">
          <Text>{`${item.container} in ${item.pod} restarted (restart ${item.attempt})`}</Text>
        </div>
      )}
      <div className="log-row" data-kind={item.kind}>
        <span className="log-time" title={time}>
          {formatTime(time)}
        </span>
        {origin && (
          <span
            className="log-origin"
            style={{ color: colorOf(item.pod) }}
            title={visibleText(`${item.pod}, container ${item.container}, on ${item.node}`)}
          >
            {visibleText(origin)}
          </span>
        )}
        {item.kind === 'Line' ? (
          <LogText text={item.text} highlight={look.highlight} isRaw={look.isRaw} />
        ) : (
          <Text>{describeGap(item)}</Text>
        )}
      </div>
    </div>
  );
});
