/** Condenses the samples of a check into a bounded list of spans. Pure. */
import type { CheckSpan } from '../../schemas/chaos/experiment-record.js';

interface SpanLimits {
  readonly spansMax: number;
  /** Nothing is claimed about a longer time between two samples. */
  readonly gapMsMax: number;
}

export function addSample(
  spans: readonly CheckSpan[],
  sample: CheckSpan,
  { spansMax, gapMsMax }: SpanLimits,
): readonly CheckSpan[] {
  const last = spans.at(-1);
  if (!last) return [sample];
  const earlier = spans.slice(0, -1);
  const isAdjacent = sample.fromMs - last.toMs <= gapMsMax;
  if (isAdjacent && sample.failure === last.failure) return [...earlier, { ...last, toMs: sample.toMs }];
  if (spans.length >= spansMax) return [...earlier, mix(last, sample)];
  return [...earlier, isAdjacent ? { ...last, toMs: sample.fromMs } : last, sample];
}

function mix(span: CheckSpan, sample: CheckSpan): CheckSpan {
  return { fromMs: span.fromMs, toMs: sample.toMs, failure: sample.failure ?? span.failure, isMixed: true };
}
