/** The usage history of pods or of a node, as `troupe top --since` reports it. */
import { type ReactElement, type ReactNode, Suspense, useMemo, useState } from 'react';
import type { UsageHistoryList } from '../../../schemas/monitoring/usage-history.js';
import { withQuery } from '../../api/request.js';
import { useJson } from '../../data/use-json.js';
import { lazyComponent } from '../../shell/screens.js';
import { Age } from '../../ui/age.js';
import { Card } from '../../ui/card.js';
import { Segmented } from '../../ui/inputs.js';
import { Grid, Stack, Toolbar } from '../../ui/page.js';
import { Empty, ErrorState, Loading, Notice } from '../../ui/states.js';
import { plural, Text } from '../../ui/text.js';
import { chartDataOf, METRICS } from './usage-series.js';
import './charts.css';

const TimeChart = lazyComponent(async () => (await import('./time-chart.js')).TimeChart);

export type UsageTarget =
  | { readonly namespace: string; readonly labelSelector: string }
  | { readonly namespace: string; readonly pod: string }
  | { readonly node: string };

const RANGES = { '15m': 900, '1h': 3_600, '6h': 21_600, '24h': 86_400, '7d': 604_800 } as const;
type Range = keyof typeof RANGES;
/** Nodes take a sample every 15 seconds. */
const REFRESH_MS_MIN = 15_000;
const POINTS = 120;

/** `children` are further controls. */
export function UsageCharts({ target, children }: { target: UsageTarget; children?: ReactNode }): ReactElement {
  const [range, setRange] = useState<Range>('15m');
  const path = withQuery(`/troupe/v1/history/${'node' in target ? 'nodes' : 'pods'}`, {
    ...target,
    sinceSeconds: RANGES[range],
  });
  const everyMs = Math.max(REFRESH_MS_MIN, (RANGES[range] / POINTS) * 1_000);
  const { data, error, refresh } = useJson<UsageHistoryList>(path, { everyMs });
  return (
    <Stack gap={3}>
      <Toolbar>
        {children}
        <span className="spacer" />
        <Segmented label="Time range" options={Object.keys(RANGES) as Range[]} value={range} onChange={setRange} />
      </Toolbar>
      {data ? <Charts history={data} /> : error ? <ErrorState error={error} retry={refresh} /> : <Loading />}
    </Stack>
  );
}

function Charts({ history }: { history: UsageHistoryList }): ReactElement {
  const charts = useMemo(
    () =>
      METRICS.map((metric) => ({ metric, data: chartDataOf(history, metric) })).filter(
        ({ data }) => data.series.length > 0,
      ),
    [history],
  );
  const { failures, truncated, items } = history;
  const restarts = items.flatMap(({ pod, restarts: own = [] }) => own.map((restart) => ({ ...restart, pod })));
  const last = restarts.toSorted((a, b) => Date.parse(b.time) - Date.parse(a.time))[0];
  return (
    <>
      {failures[0] && (
        <Notice tone="warning" title={`Samples from ${plural(failures.length, 'node')} may be missing`}>
          <Text>{`${failures[0].node}: ${failures[0].message}`}</Text>
        </Notice>
      )}
      {truncated && (
        <Notice tone="warning" title="Some pods are left out">
          Choose a shorter range to include all.
        </Notice>
      )}
      {last && (
        <Notice
          tone="warning"
          title={`${plural(
            restarts.reduce((sum, { count }) => sum + count, 0),
            'restart',
          )} in this range`}
        >
          <Text>{`The last was ${last.container} in ${last.pod}`}</Text>, <Age time={last.time} ago />
          {last.oomKilled ? ': out of memory.' : last.exitCode === undefined ? '.' : `: exit code ${last.exitCode}.`}
        </Notice>
      )}
      {charts.length === 0 && (
        <Empty icon="chart" title="No samples in this range">
          Nodes measure running pods every 15 seconds. Simulated nodes record nothing.
        </Empty>
      )}
      <Suspense fallback={<Loading />}>
        <Grid min={340}>
          {charts.map(({ metric, data }) => (
            <Card key={metric.title} title={metric.title}>
              <TimeChart data={data} metric={metric} />
            </Card>
          ))}
        </Grid>
      </Suspense>
    </>
  );
}
