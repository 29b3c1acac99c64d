import { type ReactElement, useSyncExternalStore } from 'react';
import { Observable } from '../api/observable.js';

const clock = new Observable(Date.now());
setInterval(() => document.hidden || clock.set(Date.now()), 1000);

/** The current time in milliseconds; renders again every second. */
export function useNow(): number {
  return useSyncExternalStore(clock.subscribe, clock.get);
}

/** A duration in its largest sensible unit: `45s`, `12m`, `5h`, `3d`. */
function formatAge(durationMs: number): string {
  const seconds = Math.max(0, Math.floor(durationMs / 1000));
  if (seconds < 60) return `${seconds}s`;
  if (seconds < 2 * 3600) return `${Math.floor(seconds / 60)}m`;
  if (seconds < 48 * 3600) return `${Math.floor(seconds / 3600)}h`;
  return `${Math.floor(seconds / 86_400)}d`;
}

/** The time since an RFC 3339 timestamp or epoch milliseconds. Renders again only when its text changes. */
export function Age({ time, ago }: { time: string | number | undefined | null; ago?: boolean }): ReactElement {
  const date = new Date(time ?? Number.NaN);
  const text = useSyncExternalStore(clock.subscribe, () => formatAge(clock.get() - date.getTime()));
  if (Number.isNaN(date.getTime())) return <span className="muted">–</span>;
  return (
    <time dateTime={date.toISOString()} title={date.toLocaleString()}>
      {ago ? `${text} ago` : text}
    </time>
  );
}
