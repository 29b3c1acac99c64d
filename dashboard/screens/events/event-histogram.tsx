import type { ReactElement } from 'react';
import { plural } from '../../ui/text.js';
import { type Moment, toBuckets } from './timeline.js';

const BUCKETS = 60;

const timeFormat = new Intl.DateTimeFormat(undefined, {
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  hourCycle: 'h23',
});
export const formatClock = (atMs: number): string => timeFormat.format(atMs);

/** `moments` must be sorted newest first, and not empty. */
export function EventHistogram({ moments }: { moments: readonly Moment[] }): ReactElement {
  const untilMs = moments[0]!.atMs;
  const fromMs = moments.at(-1)!.atMs;
  const buckets = toBuckets(moments, fromMs, untilMs + 1, BUCKETS);
  const tallest = Math.max(1, ...buckets.map(({ normal, warning }) => normal + warning));
  const heightOf = (count: number) => ({ height: `max(2px, ${(100 * count) / tallest}%)` });
  const countOf = (kind: Moment['kind']): number => moments.filter((moment) => moment.kind === kind).length;
  return (
    <div className="event-histogram">
      <div className="event-bars" aria-hidden="true">
        {buckets.map(({ normal, warning, rollout }, index) => (
          <div
            key={index}
            data-rollout={rollout > 0}
            title={`${formatClock(fromMs + ((untilMs - fromMs) * index) / BUCKETS)}: ${normal} normal, ${plural(warning, 'warning')}, ${plural(rollout, 'rollout')}`}
          >
            {warning > 0 && <span data-kind="warning" style={heightOf(warning)} />}
            {normal > 0 && <span data-kind="normal" style={heightOf(normal)} />}
          </div>
        ))}
      </div>
      <div className="event-axis muted small numeric">
        <span>{formatClock(fromMs)}</span>
        <span className="event-legend">
          <span className="wide-only">On this page:</span>
          <span>
            <i data-kind="normal" />
            {countOf('normal')} normal
          </span>
          <span>
            <i data-kind="warning" />
            {plural(countOf('warning'), 'warning')}
          </span>
          <span>
            <i data-kind="rollout" />
            {plural(countOf('rollout'), 'rollout')}
          </span>
        </span>
        <span>{formatClock(untilMs)}</span>
      </div>
    </div>
  );
}
