/** A line chart, with a table that is both its legend and its text alternative. */
import { type ReactElement, useEffect, useRef, useState } from 'react';
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import { Text } from '../../ui/text.js';
import { tokenColor, useTheme } from '../../ui/theme.js';
import { shortPodName } from '../rollouts/workload.js';
import { type ChartData, maxOf, meanOf, type Metric, present } from './usage-series.js';

const HEIGHT = 168;
const POWERS_OF_TWO = Array.from({ length: 56 }, (_, power) => 2 ** power);
const clock = new Intl.DateTimeFormat('en', { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' });
const calendar = new Intl.DateTimeFormat('en', { month: 'short', day: 'numeric' });
const DAY_SECONDS = 86_400;

function optionsOf(
  count: number,
  metric: Metric,
  host: HTMLElement,
  onCursor: (index: number | undefined) => void,
): uPlot.Options {
  const axis = {
    stroke: tokenColor('--text-3'),
    font: `11px ${getComputedStyle(host).fontFamily}`,
    ticks: { show: false },
  };
  const line = (at: number): uPlot.Series => {
    const color = tokenColor(`--series-${at + 1}`);
    // A sample without neighbors has no line.
    const lone = (plot: uPlot, series: number) =>
      [...plot.data[series]!.keys()].filter(
        (index) => present([-1, 1].map((side) => plot.data[series]![index + side])).length === 0,
      );
    return { stroke: color, width: 1.5, points: { show: false, filter: lone, size: 4, fill: color } };
  };
  return {
    width: host.clientWidth,
    height: HEIGHT,
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: { y: { range: (_, __, most) => [0, most > 0 ? most * 1.15 : 1] } },
    series: [{}, ...Array.from({ length: count }, (_, at) => line(at))],
    axes: [
      {
        ...axis,
        size: 24,
        space: 70,
        grid: { show: false },
        values: (_, ticks, __, ___, step) =>
          ticks.map((tick) => (step < DAY_SECONDS ? clock : calendar).format(tick * 1_000)),
      },
      {
        ...axis,
        size: 68,
        grid: { stroke: tokenColor('--border'), width: 1 },
        values: (_, ticks) => ticks.map(metric.format),
        ...(metric.isBinary && { incrs: POWERS_OF_TWO }),
      },
    ],
    hooks: { setCursor: [({ cursor }) => onCursor(cursor.idx ?? undefined)] },
  };
}

export function TimeChart({ data: { times, series }, metric }: { data: ChartData; metric: Metric }): ReactElement {
  const host = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(undefined);
  const [cursor, setCursor] = useState<number>();
  const theme = useTheme();
  const columns: uPlot.AlignedData = [times, ...series.map(({ values }) => values)];
  useEffect(() => {
    const element = host.current!;
    const chart = (plot.current = new uPlot(optionsOf(series.length, metric, element, setCursor), columns, element));
    const observer = new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height: HEIGHT }));
    observer.observe(element);
    return () => {
      observer.disconnect();
      chart.destroy();
    };
  }, [series.length, metric, theme]);
  useEffect(() => plot.current?.setData(columns), [times, series]);
  const show = (value: number | null | undefined): string => (typeof value === 'number' ? metric.format(value) : '–');
  const pointed = cursor === undefined ? undefined : times[cursor];
  return (
    <>
      <div
        ref={host}
        className="chart"
        style={{ height: HEIGHT }}
        role="img"
        aria-label={`${metric.title} over time. The next table has its figures.`}
      />
      <table className="chart-legend" aria-label={metric.title}>
        <thead>
          <tr>
            <th scope="col">
              <span className="sr-only">Series</span>
            </th>
            {[pointed === undefined ? 'Last' : clock.format(pointed * 1_000), 'Mean', 'Max'].map((header, at) => (
              <th key={at} scope="col">
                {header}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {series.map(({ label, values }, at) => {
            const known = present(values);
            return (
              <tr key={label}>
                <th scope="row" className="truncate" title={label}>
                  <i style={{ background: `var(--series-${at + 1})` }} />
                  <Text>{shortPodName(label)}</Text>
                </th>
                <td>{show(cursor === undefined ? known.at(-1) : values[cursor])}</td>
                <td>{show(meanOf(known))}</td>
                <td>{show(maxOf(known))}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </>
  );
}
