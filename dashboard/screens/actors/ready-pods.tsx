/** The number of ready pods since the screen was opened, with a mark at each fault. */
import { type ReactElement, useEffect, useState } from 'react';
import { resources } from '../../data/resource.js';
import { serverNow, useWindow } from '../../data/use-window.js';
import { useNow } from '../../ui/age.js';

interface Sample {
  readonly timeMs: number;
  readonly ready: number;
}

const SPAN_MS = 60_000;
const [WIDTH, HEIGHT, MARGIN] = [300, 40, 6];

export function ReadyPods({ faultTimesMs }: { faultTimesMs: readonly number[] }): ReactElement | null {
  const { data, error } = useWindow({ resource: resources.pods, limit: 0 });
  const countOf = (health: string): number =>
    (data?.counts ?? []).reduce((sum, one) => sum + (one.health === health ? one.count : 0), 0);
  const ready = data && countOf('ok');
  const [samples, setSamples] = useState<readonly Sample[]>([]);
  useEffect(() => {
    if (ready === undefined) return;
    const timeMs = serverNow();
    // The last sample before the span gives the line its start.
    const isNeeded = (all: readonly Sample[], at: number): boolean =>
      (all[at + 1]?.timeMs ?? timeMs) > timeMs - SPAN_MS;
    setSamples((all) => [...all.filter((_, at) => isNeeded(all, at)), { timeMs, ready }]);
  }, [ready]);
  useNow();
  if (error?.code === 403) return null;
  // Finished pods are not expected to be ready.
  const expected = data ? data.total - countOf('neutral') : 0;
  const nowMs = serverNow();
  const top = Math.max(1, expected, ...samples.map((sample) => sample.ready));
  const x = (timeMs: number): number => Math.min(WIDTH, Math.max(0, WIDTH * (1 - (nowMs - timeMs) / SPAN_MS)));
  const y = (count: number): number => HEIGHT - 1 - ((HEIGHT - MARGIN) * count) / top;
  const line = samples
    .map((one, at) => `${at === 0 ? `M${x(one.timeMs)} ` : `H${x(one.timeMs)}V`}${y(one.ready)}`)
    .join('');
  return (
    <div className="actors-ready">
      <div className="actors-line">
        <span className="stat-label">Pods ready</span>
        <strong className="numeric">
          {data ? `${ready?.toLocaleString('en')}/${expected.toLocaleString('en')}` : '–'}
        </strong>
      </div>
      <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
        {line && <path className="actors-area" d={`${line}H${WIDTH}V${HEIGHT}H${x(samples[0]!.timeMs)}Z`} />}
        {line && <path className="actors-curve" d={`${line}H${WIDTH}`} />}
        {faultTimesMs.map(
          (timeMs, at) =>
            nowMs - timeMs < SPAN_MS && <path key={at} className="actors-mark" d={`M${x(timeMs)} 0V${HEIGHT}`} />,
        )}
      </svg>
      <div className="actors-line muted small" aria-hidden="true">
        <span>1 min ago</span>
        <span>now</span>
      </div>
    </div>
  );
}
