/** Reads the parameters of a history query. */
import { BadRequestError } from '../../../../schemas/errors.js';
import { history, type HistoryRequest } from '../../../../schemas/messages/history.js';
import { compileLabelSelector } from '../../../../schemas/meta/label-selector.js';
import { parseTime } from '../../../../schemas/meta/time.js';
import type { Query } from '../../../../gateway/query.js';

const DEFAULT_RANGE_SECONDS = 3_600;
const DEFAULT_POINTS = 120;
const NAMED_PODS_MAX = 500;
const RFC_3339 = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/;

/** Throws BadRequestError. */
export function historyOptionsOf(query: Query, nowMs: number): Omit<HistoryRequest, 'scope'> {
  const nowSeconds = Math.ceil(nowMs / 1_000);
  const [rangeSeconds, sinceTime] = [positive(query, 'sinceSeconds'), timeOf(query, 'sinceTime')];
  if (rangeSeconds !== undefined && sinceTime !== undefined)
    throw new BadRequestError('at most one of sinceTime or sinceSeconds may be specified');
  const untilSeconds = timeOf(query, 'untilTime') ?? nowSeconds;
  const wanted =
    sinceTime ?? (rangeSeconds === undefined ? untilSeconds - DEFAULT_RANGE_SECONDS : nowSeconds - rangeSeconds);
  if (wanted >= untilSeconds) throw new BadRequestError('the start of the range must be before its end');
  const sinceSeconds = Math.min(untilSeconds, Math.max(wanted, nowSeconds - history.retentionSeconds));
  const unit = nowSeconds - sinceSeconds > history.fineSeconds ? history.coarseSeconds : history.sampleSeconds;
  const step = positive(query, 'stepSeconds') ?? (untilSeconds - sinceSeconds) / DEFAULT_POINTS;
  const pods = query.all('pod').filter((name) => name !== '');
  if (pods.length > NAMED_PODS_MAX) throw new BadRequestError(`at most ${NAMED_PODS_MAX} pods may be named`);
  const labelSelector = query.get('labelSelector');
  compileLabelSelector(labelSelector);
  const withContainers = query.boolean('containers') ?? false;
  return {
    pods,
    labelSelector,
    withContainers,
    sinceSeconds,
    untilSeconds,
    stepSeconds: Math.max(1, Math.ceil(step / unit)) * unit,
  };
}

function positive(query: Query, name: string): number | undefined {
  const value = query.integer(name);
  if (value !== undefined && value < 1) throw new BadRequestError(`${name} must be greater than 0`);
  return value;
}

function timeOf(query: Query, name: string): number | undefined {
  const text = query.get(name);
  if (text === '') return undefined;
  const ms = RFC_3339.test(text) ? parseTime(text) : Number.NaN;
  if (Number.isNaN(ms)) throw new BadRequestError(`${name} must be a time such as 2026-01-31T12:00:00Z`);
  return Math.floor(ms / 1_000);
}
