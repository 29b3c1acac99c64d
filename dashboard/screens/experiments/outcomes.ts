/** Puts what a step did and what a check saw into words and tones. Pure. */
import type { CheckSpan, RecordedCheck, RecordedStep } from '../../../schemas/chaos/experiment-record.js';
import type { Tone } from '../../ui/status.js';
import { plural } from '../../ui/text.js';
import { secondsText } from './run.js';

export interface Outcome {
  readonly tone: Tone;
  readonly text: string;
}

/** Empty for what would be rounded to zero. */
const durationPhrase = (ms: number): string => (ms < 50 ? '' : ` for ${secondsText(ms)}`);
const hasFailed = ({ failure }: CheckSpan): boolean => failure !== undefined;
const failureTone = ({ isBroken }: RecordedCheck): Tone => (isBroken ? 'error' : 'warning');

export function spanOutcome(check: RecordedCheck, span: CheckSpan): Outcome {
  const duration = durationPhrase(span.toMs - span.fromMs);
  if (span.isMixed) return mixedOutcome(check, span, duration);
  if (hasFailed(span)) return { tone: failureTone(check), text: `Failed${duration}: ${span.failure}` };
  return { tone: 'ok', text: `Passed${duration}` };
}

function mixedOutcome(check: RecordedCheck, { failure }: CheckSpan, duration: string): Outcome {
  if (failure === undefined) return { tone: 'neutral', text: `Sampled with gaps${duration}` };
  return { tone: failureTone(check), text: `Changed too often to record${duration}. Last failure: ${failure}` };
}

/** `isComplete` is false if the run has not ended with a verdict, so that nothing can be said to have held. */
export function checkOutcome({ spans, isBroken, tolerateMs }: RecordedCheck, isComplete: boolean): Outcome {
  const failures = spans.filter((span, at) => hasFailed(span) && spans[at - 1]?.failure === undefined).length;
  const times = `${spans.at(-1)?.isMixed ? 'at least ' : ''}${failures === 1 ? 'once' : plural(failures, 'time')}`;
  const tolerance = tolerateMs > 0 ? `, tolerates ${secondsText(tolerateMs)}` : '';
  if (isBroken) return { tone: 'error', text: `Broken${tolerance}` };
  if (failures > 0) return { tone: 'warning', text: `Failed ${times}${tolerance}` };
  if (spans.length === 0) return { tone: 'neutral', text: 'Not sampled' };
  return isComplete ? { tone: 'ok', text: 'Held' } : { tone: 'neutral', text: 'No failure seen' };
}

export function stepOutcome({ target, error, forMs, recoveryMs }: RecordedStep): Outcome {
  if (error !== undefined) return { tone: 'warning', text: `Not injected: ${error}` };
  const where = target === undefined ? '' : ` into ${target}`;
  const duration = durationPhrase(forMs);
  const recovery = recoveryMs === undefined ? 'No recovery seen' : `Recovered after ${secondsText(recoveryMs)}`;
  return { tone: 'progress', text: `Injected${where}${duration}. ${recovery}` };
}
