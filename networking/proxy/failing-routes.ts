/**
 * The Node condition in which an ingress proxy lists the routes whose requests mostly fail. It has no counts, so it
 * changes only when a failure begins or ends, and costs a healthy node no traffic. Agents of 0.3.0 do not report it.
 */
import type { Node } from '../../schemas/meta/object.js';
import { formatTime, parseTime } from '../../schemas/meta/time.js';
import type { IngressProxyCondition } from './node-condition.js';

export const ROUTES_CONDITION = 'RoutesServing';

/**
 * - `refused`, `unreachable`: no connection was opened. `handshake` is either of these or a failure of TLS.
 * - `timeout`, `broken`: the pod sent no response in time, or no valid one.
 * - `application`: the pod sent the status. `proxy`: the proxy did, without asking a pod.
 */
const SYMPTOMS = ['refused', 'unreachable', 'handshake', 'timeout', 'broken', 'application', 'proxy'] as const;
export type Symptom = (typeof SYMPTOMS)[number];

export interface FailingRoute {
  /** Such as `Ingress/default/web`. */
  readonly source: string;
  /** A URL of the failing rule. */
  readonly url: string;
  readonly sinceMs: number;
  readonly status: number;
  readonly symptom: Symptom;
  /** `NAMESPACE/SERVICE:PORT`. For the symptom `proxy`, the reason in its header `x-troupe-edge`. */
  readonly backend: string;
}

/** Keeps the message below 20 kB, and usually below 5 kB. */
const ROUTES_MAX = 30;
const ENTRY = /^(\w{1,20}\/\S{3,320}) \((\S{1,500})\) since (\S{20}): (5\d\d), ([a-z]{1,20}) at (\S{1,140})$/;
const URL_LENGTH_MAX = 500;

export function toRoutesCondition(failing: readonly FailingRoute[]): IngressProxyCondition {
  if (failing.length === 0) return { status: 'True', reason: 'NoRouteFails', message: 'no route mostly fails' };
  const listed = takeTurns(failing).slice(0, ROUTES_MAX);
  const more = failing.length > listed.length ? ['and others'] : [];
  return { status: 'False', reason: 'RequestsFail', message: [...listed.map(formatEntry), ...more].join('; ') };
}

/** One rule of each route, and the namespaces in turn, so that none of them can crowd out the others. */
function takeTurns(failing: readonly FailingRoute[]): FailingRoute[] {
  const oldestFirst = failing.toSorted((a, b) => a.sinceMs - b.sinceMs);
  const routes = Array.from(Map.groupBy(oldestFirst, ({ source }) => source).values(), ([first]) => first!);
  return [...Map.groupBy(routes, ({ source }) => source.split('/')[1]).values()]
    .flatMap((own) => own.map((route, turn) => ({ route, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ route }) => route);
}

const formatEntry = ({ source, url, sinceMs, status, symptom, backend }: FailingRoute): string =>
  `${source} (${url.slice(0, URL_LENGTH_MAX)}) since ${formatTime(sinceMs)}: ${status}, ${symptom} at ${backend}`;

/** Returns none for a node that is not ready, because its report is old. Skips entries that it cannot read. */
export function failingRoutesOf({ status }: Node): FailingRoute[] {
  const conditionOf = (type: string) => status?.conditions?.find((condition) => condition.type === type);
  const condition = conditionOf(ROUTES_CONDITION);
  if (condition?.status !== 'False' || conditionOf('Ready')?.status !== 'True') return [];
  return (condition.message ?? '').split('; ', ROUTES_MAX).flatMap((entry) => parseEntry(entry) ?? []);
}

function parseEntry(entry: string): FailingRoute | undefined {
  const [, source = '', url = '', time = '', status, name, backend = ''] = ENTRY.exec(entry) ?? [];
  const symptom = SYMPTOMS.find((known) => known === name);
  const sinceMs = parseTime(time);
  return symptom && sinceMs > 0 ? { source, url, sinceMs, status: Number(status), symptom, backend } : undefined;
}
