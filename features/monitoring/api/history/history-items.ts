/** Converts a node's records to the API's items. Pure. */
import { mergePoints, type UsagePoint, type UsageRecord } from '../../../../schemas/messages/history.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import type { UsageHistory, UsageInterval, UsageSeries } from '../../../../schemas/monitoring/usage-history.js';

const POINT_LENGTH = 10;

function intervalOf(point: UsagePoint, hasTraffic: boolean): UsageInterval {
  if (point.length !== POINT_LENGTH || !point.every(Number.isFinite)) throw new Error('the node sent an invalid point');
  const [end, seconds, cpu, cpuMax, memory, memoryMax, periods, throttled, receivedBytes, sentBytes] = point;
  return {
    time: formatTime(end * 1_000),
    seconds: Math.round(seconds * 10) / 10,
    cpuCores: Math.round(cpu / seconds) / 1e6,
    cpuCoresMax: cpuMax / 1e6,
    memoryBytes: memory * 1_024,
    memoryBytesMax: memoryMax * 1_024,
    ...(periods > 0 && { throttledFraction: Math.round((throttled / periods) * 1_000) / 1_000 }),
    ...(hasTraffic && { receivedBytes, sentBytes }),
  };
}

const seriesOf = (points: readonly UsagePoint[], hasTraffic: boolean): UsageSeries => ({
  total: points.length > 0 ? intervalOf(points.reduce(mergePoints), hasTraffic) : undefined,
  points: points.toSorted((a, b) => a[0] - b[0]).map((point) => intervalOf(point, hasTraffic)),
});

/** Throws if the record is malformed. */
export function itemOf(node: string, record: UsageRecord, withContainers: boolean): UsageHistory {
  const series = seriesOf(record.points, !record.isHostNetwork);
  if (record.uid === '') return { node, ...series };
  const [namespace, pod, uid] = [record.namespace, record.pod, record.uid].map(String);
  const restarts = record.restarts.map(({ timeSeconds, container, count, exitCode, isOutOfMemory }) => ({
    time: formatTime(timeSeconds * 1_000),
    container: String(container),
    count: Number(count),
    exitCode,
    oomKilled: isOutOfMemory === true,
  }));
  const containers = withContainers
    ? record.containers.map(({ name, points }) => ({ name: String(name), ...seriesOf(points, false) }))
    : undefined;
  return { node, namespace: namespace!, pod: pod!, uid: uid!, labels: record.labels, ...series, restarts, containers };
}
