/**
 * Parses the durations in the flags of commands: a Go duration that may start with days, such as 90s or 1d12h. The
 * settings of servers are stored as text, and keep Kubernetes' grammar.
 */
import { InvalidArgumentError } from 'commander';
import { parseLongDurationMs } from '../../schemas/logs/long-duration.js';
import { durationText } from '../../server/process/durations.js';

export interface DurationRule {
  /** Defaults to 1. */
  readonly minMs?: number;
  readonly maxMs?: number;
  /** Whether a number without a unit is accepted, as seconds. */
  readonly acceptsSeconds?: boolean;
}

/** Returns milliseconds, or undefined if the text is no duration or breaks the rule. */
export function parseDurationFlag(text: string, rule: DurationRule = {}): number | undefined {
  const { minMs = 1, maxMs = Number.MAX_SAFE_INTEGER, acceptsSeconds = false } = rule;
  const ms = parseLongDurationMs(acceptsSeconds && /^\d+$/.test(text) ? `${text}s` : text);
  return ms !== undefined && ms >= minMs && ms <= maxMs ? ms : undefined;
}

/** Returns commander's parser for a flag whose value is in milliseconds. */
export function durationParser(rule: DurationRule = {}): (text: string) => number {
  return (text) => {
    const ms = parseDurationFlag(text, rule);
    if (ms === undefined) throw new InvalidArgumentError(`Use ${describeRule(rule)}.`);
    return ms;
  };
}

/** Returns commander's parser for a flag whose value is in whole seconds, rounded up. */
export function secondsParser(maxSeconds: number): (text: string) => number {
  const parseMs = durationParser({ minMs: 1_000, maxMs: maxSeconds * 1_000, acceptsSeconds: true });
  return (text) => Math.ceil(parseMs(text) / 1_000);
}

function describeRule({ minMs = 1, maxMs, acceptsSeconds }: DurationRule): string {
  const forms = acceptsSeconds ? 'a number of seconds or a duration' : 'a duration';
  if (maxMs !== undefined) return `${forms} from ${durationText(minMs)} to ${durationText(maxMs)}`;
  return `${forms} such as 90s or 10m${minMs > 0 ? ', above zero' : ''}`;
}
