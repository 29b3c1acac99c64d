/** Parses the parameters of `/troupe/v1/logs`. Pure. */
import { findPatternError } from '../../../schemas/cel/regex/pattern.js';
import { BadRequestError } from '../../../schemas/errors.js';
import { parseInstant } from '../../../schemas/go/time.js';
import { type LogOwner, logTimeOf } from '../../../schemas/logs/log-run.js';
import { type LineFilter, type RunSelector, searchLimits } from '../../../schemas/logs/log-search.js';
import { parseLabelSelector } from '../../../schemas/meta/label-selector.js';
import { splitTarget, type Query } from '../../../gateway/query.js';

export type Selector = Omit<RunSelector, 'scope'>;

export interface SearchOptions {
  readonly selection: Selector & LineFilter;
  /** Undefined for all lines. */
  readonly tail: number | undefined;
  readonly follow: boolean;
  /** The time from which a client that has lost its connection follows. */
  readonly resumeAt: string | undefined;
  readonly timeoutMs: number;
}

/** The parameters that select runs, by the sources that have them. */
const SELECTORS = {
  container: ['namespace', 'pod', 'podUid', 'owner', 'labelSelector', 'container', 'attempt'],
  events: ['namespace', 'pod', 'owner'],
  system: ['container'],
} as const;
/** kubectl adds `timeout` for --request-timeout, which it enforces itself. */
const ALWAYS = ['source', 'node', 'timeoutSeconds', 'timeout'];
const OF_SEARCHES = ['sinceSeconds', 'sinceTime', 'untilTime', 'pattern', 'stream', 'tail', 'follow', 'resume'];
const PODS_MAX = 500;
/** The end of the year 9999, after which times would no longer compare as strings. */
const SECONDS_MAX = 253_402_300_799;

const invalid = (name: string, why: string) => new BadRequestError(`invalid parameter ${name}: ${why}`);

/** Throws BadRequestError, also for unknown parameters: ignoring one would widen a search or a purge. */
export function selectorOf(target: string, query: Query, others: readonly string[]): Selector {
  const source = query.get('source') || 'container';
  if (source !== 'container' && source !== 'events' && source !== 'system')
    throw invalid('source', 'must be container, events or system');
  const known = [...SELECTORS[source], ...ALWAYS, ...others];
  const names = splitTarget(target)
    .query.split('&')
    .map((pair) => pair.split('=')[0]!);
  const unknown = names.find((name) => name !== '' && !known.includes(name));
  if (unknown !== undefined)
    throw invalid(JSON.stringify(unknown.slice(0, 50)), `this request supports only ${known.join(', ')}`);
  const pods = query.all('pod');
  if (pods.length > PODS_MAX) throw invalid('pod', `at most ${PODS_MAX} pods can be named`);
  const labelSelector = query.get('labelSelector') || undefined;
  if (labelSelector) parseLabelSelector(labelSelector);
  return {
    source,
    pods: pods.length > 0 ? pods : undefined,
    podUid: query.get('podUid') || undefined,
    owner: ownerOf(query.get('owner')),
    labelSelector,
    container: query.get('container') || undefined,
    attempt: integerOf(query, 'attempt', 0, Number.MAX_SAFE_INTEGER),
  };
}

/** Throws BadRequestError. */
export function searchOptionsOf(target: string, query: Query, nowMs: number): SearchOptions {
  const selector = selectorOf(target, query, OF_SEARCHES);
  const seconds = integerOf(query, 'sinceSeconds', 1, Number.MAX_SAFE_INTEGER);
  const [sinceTime, until] = [timeOf(query, 'sinceTime'), timeOf(query, 'untilTime')];
  if (seconds !== undefined && sinceTime) throw invalid('sinceTime', 'cannot be combined with sinceSeconds');
  const since = seconds === undefined ? sinceTime : logTimeOf(Math.max(0, nowMs - seconds * 1_000));
  if (since && until && since >= until) throw invalid('untilTime', 'must be later than the start of the search');
  const follow = query.boolean('follow') ?? false;
  if (follow && until) throw invalid('untilTime', 'cannot be combined with follow');
  const stream = query.get('stream') || undefined;
  if (stream !== undefined && stream !== 'stdout' && stream !== 'stderr')
    throw invalid('stream', 'must be stdout or stderr');
  const tail = integerOf(query, 'tail', -1, searchLimits.tailMax) ?? searchLimits.tailDefault;
  const resume = query.boolean('resume') ?? false;
  if (resume && !(follow && since && tail < 0)) throw invalid('resume', 'needs follow, sinceTime and tail=-1');
  return {
    selection: { ...selector, since, until, stream, pattern: patternOf(query.get('pattern')) },
    tail: tail < 0 ? undefined : tail,
    follow,
    resumeAt: resume ? since : undefined,
    timeoutMs: timeoutMsOf(query),
  };
}

export const timeoutMsOf = (query: Query): number =>
  1_000 * (integerOf(query, 'timeoutSeconds', 1, searchLimits.timeoutSecondsMax) ?? searchLimits.timeoutSecondsDefault);

function integerOf(query: Query, name: string, least: number, most: number): number | undefined {
  const value = query.integer(name);
  if (value !== undefined && value < least) throw invalid(name, `must be at least ${least}`);
  if (value !== undefined && value > most) throw invalid(name, `must be at most ${most}`);
  return value;
}

function timeOf(query: Query, name: string): string | undefined {
  if (query.get(name) === '') return undefined;
  const instant = parseInstant(query.get(name));
  if (typeof instant === 'string') throw invalid(name, instant);
  const seconds = Math.min(SECONDS_MAX, Math.max(0, instant.seconds));
  return `${logTimeOf(seconds * 1_000).slice(0, 20)}${String(instant.nanos).padStart(9, '0')}Z`;
}

function ownerOf(text: string): LogOwner | undefined {
  if (text === '') return undefined;
  const [, kind, name] = /^([A-Z]\w*)\/([^/]+)$/.exec(text) ?? [];
  if (!kind || !name) throw invalid('owner', 'must be a kind and a name, such as Deployment/web');
  return { kind, name };
}

function patternOf(text: string): string | undefined {
  const { patternLengthMax } = searchLimits;
  if (text.length > patternLengthMax) throw invalid('pattern', `must have at most ${patternLengthMax} characters`);
  const error = text === '' ? undefined : findPatternError(text);
  if (error) throw invalid('pattern', error);
  return text || undefined;
}
