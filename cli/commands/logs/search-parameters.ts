/** Translates the flags of `troupe logs` into the parameters of `/troupe/v1/logs`. Pure. */
import { parseDurationFlag } from '../../flags/duration-flag.js';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { parseRfc3339 } from '../../../schemas/go/time.js';
import { searchLimits } from '../../../schemas/logs/log-search.js';

export interface LogsOptions extends ConnectOptions {
  readonly selector?: string;
  readonly namespace?: string;
  readonly allNamespaces?: boolean;
  readonly container?: string;
  readonly node?: string;
  readonly since?: string;
  readonly until?: string;
  readonly grep?: string;
  readonly fixedStrings?: boolean;
  readonly ignoreCase?: boolean;
  readonly stream?: string;
  readonly tail: string;
  readonly follow?: boolean;
  readonly timestamps?: boolean;
  readonly prefix: boolean;
  readonly events?: boolean;
  readonly system?: boolean;
  readonly purge?: boolean;
  readonly yes?: boolean;
  readonly timeout?: string;
  readonly output?: 'json';
}

export type Parameters = Record<string, string | readonly string[] | undefined>;

/** Throws a one-line Error if one of the flags is given. */
export function rejectFlags(flags: Readonly<Record<string, unknown>>, why: string): void {
  const [given] = Object.entries(flags).find(([, value]) => value !== undefined && value !== false) ?? [];
  if (given) throw new Error(`${given} ${why}`);
}

/** The parameters that select logs, except the targets. Throws a one-line Error. */
export function selectorParameters(options: LogsOptions, defaultNamespace: string): Parameters {
  const { selector, namespace, allNamespaces, container, node, events, system } = options;
  const named = { '--selector': selector, '--namespace': namespace, '--container': container, '--node': node };
  // An unset shell variable must not widen a search or a purge.
  for (const [flag, value] of Object.entries(named)) if (value === '') throw new Error(`${flag} must not be empty`);
  if (system)
    rejectFlags(
      { '--selector': selector, '--namespace': namespace, '-A': allNamespaces },
      'does not apply to --system',
    );
  if (events)
    rejectFlags(
      { '--selector': selector, '--container': container, '--stream': options.stream },
      'does not apply to --events',
    );
  const isUnbounded = options.tail === 'all' || options.tail === '-1';
  const timeoutMs = options.timeout === undefined ? undefined : durationMsOf('--timeout', options.timeout);
  const seconds = timeoutMs ? Math.ceil(timeoutMs / 1_000) : isUnbounded ? searchLimits.timeoutSecondsMax : undefined;
  return {
    source: events ? 'events' : system ? 'system' : undefined,
    namespace: allNamespaces || system ? undefined : (namespace ?? defaultNamespace),
    labelSelector: selector,
    container,
    node: node?.split(','),
    timeoutSeconds: seconds?.toString(),
  };
}

/** The parameters that select lines. Throws a one-line Error. */
export function lineParameters(options: LogsOptions, nowMs: number): Parameters {
  const { since, until, grep, fixedStrings, ignoreCase, tail } = options;
  if (grep === undefined) rejectFlags({ '--fixed-strings': fixedStrings, '--ignore-case': ignoreCase }, 'needs --grep');
  if (!/^(all|-1|\d+)$/.test(tail) || Number(tail) > searchLimits.tailMax)
    throw new Error(`--tail must be a number up to ${searchLimits.tailMax}, or "all"`);
  const text = fixedStrings ? grep?.replaceAll(/[\\.+*?()|[\]{}^$]/g, '\\$&') : grep;
  const isTime = (value: string) => parseRfc3339(value) !== undefined;
  const secondsOf = (value: string) => String(Math.ceil(durationMsOf('--since', value) / 1_000));
  const timeOf = (value: string) => new Date(Math.max(0, nowMs - durationMsOf('--until', value))).toISOString();
  return {
    ...(since !== undefined && (isTime(since) ? { sinceTime: since } : { sinceSeconds: secondsOf(since) })),
    untilTime: until === undefined || isTime(until) ? until : timeOf(until),
    pattern: ignoreCase ? `(?i)${text}` : text,
    stream: options.stream,
    tail: tail === 'all' ? '-1' : tail,
    follow: options.follow ? 'true' : undefined,
  };
}

function durationMsOf(flag: string, text: string): number {
  const ms = parseDurationFlag(text);
  if (ms !== undefined) return ms;
  const orTime = flag === '--timeout' ? '' : ', or a time such as 2026-01-02T15:04:05Z';
  throw new Error(`${flag} ${JSON.stringify(text)} is invalid: use a duration such as 30s, 2h or 3d${orTime}`);
}
