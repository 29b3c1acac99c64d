/** Decides what is set aside, from the stalls and crashes that were attributed to work. Pure. */
import { hash } from 'node:crypto';
import { backOffMs } from '../../schemas/back-off.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import { formatTime } from '../../schemas/meta/time.js';

export interface ObjectState {
  readonly type: string;
  readonly key: ObjectKey;
  readonly digest: string;
}

/** One stall or crash. Stored, so later versions must read it. */
export interface Incident {
  readonly component: string;
  readonly key: string;
  readonly group?: string | undefined;
  readonly objects: readonly ObjectState[];
  readonly cause: 'stalled' | 'crashed';
  /** The name of the process. */
  readonly process: string;
  readonly atMs: number;
}

/** Work that is set aside until `untilMs`, or until one of `objects` changes. */
export interface SetAside {
  readonly latest: Incident;
  readonly count: number;
  /** Whether it covers the incident's group instead of its key. */
  readonly isGroup: boolean;
  readonly objects: readonly ObjectState[];
  readonly untilMs: number;
}

const INCIDENTS_PER_KEY = 2;
/** Otherwise each of a workload's pods, or each change of an object, would get its own two. */
const INCIDENTS_PER_GROUP = 6;
/** For a policy or a user. Otherwise one namespace could have a policy set aside for all. */
const KEYS_PER_GROUP = 3;
const INCIDENTS_MAX = 200;
/** Incidents that are further apart are unrelated. */
const WINDOW_MS = 24 * 3_600_000;
const PAUSE_FIRST_MS = 5 * 60_000;
const PAUSE_MAX_MS = 3_600_000;

export const NAMESPACE_GROUP = 'namespace ';

/** Leaves out the status, which other controllers keep writing. The generation makes a rollback a change. */
export function digestOf({ metadata, ...content }: KubeObject): string {
  const { uid, generation, labels, annotations, ownerReferences, deletionTimestamp } = metadata;
  const state = [
    uid,
    generation,
    labels,
    annotations,
    ownerReferences,
    deletionTimestamp,
    { ...content, status: null },
  ];
  return hash('sha256', JSON.stringify(state, sortKeys)).slice(0, 12);
}

const sortKeys = (_: string, value: unknown): unknown =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;

export const idOf = (incident: Incident): string => `${incident.process} ${incident.atMs}`;

/** Returns the latest incidents, oldest first, without duplicates. */
export function mergeIncidents(...lists: readonly (readonly Incident[])[]): Incident[] {
  const unique = new Map(lists.flat().map((incident) => [idOf(incident), incident]));
  return [...unique.values()].sort((a, b) => a.atMs - b.atMs).slice(-INCIDENTS_MAX);
}

/** `incidents` are sorted by time. The result includes what has expired or changed since. */
export function decideSetAside(incidents: readonly Incident[]): SetAside[] {
  const byKey = Map.groupBy(incidents, ({ component, key, objects }) => JSON.stringify([component, key, objects]));
  const grouped = incidents.filter(({ group }) => group !== undefined);
  const byGroup = Map.groupBy(grouped, ({ component, group }) => JSON.stringify([component, group]));
  return [
    ...[...byKey.values()].flatMap((own) => decide(own, false)),
    ...[...byGroup.values()].flatMap((own) => decide(own, true)),
  ];
}

function decide(incidents: readonly Incident[], isGroup: boolean): SetAside[] {
  const latest = incidents.at(-1)!;
  const recent = incidents.filter(({ atMs }) => latest.atMs - atMs < WINDOW_MS);
  const spansNamespaces = isGroup && !latest.group!.startsWith(NAMESPACE_GROUP);
  if (spansNamespaces && new Set(recent.map(({ key }) => key)).size < KEYS_PER_GROUP) return [];
  const count = recent.length;
  const excess = count - (isGroup ? INCIDENTS_PER_GROUP : INCIDENTS_PER_KEY);
  if (excess < 0) return [];
  const objects = isGroup ? [] : latest.objects;
  const pauseMs = objects.length > 0 ? Number.POSITIVE_INFINITY : backOffMs(excess, PAUSE_FIRST_MS, PAUSE_MAX_MS);
  return [{ latest, count, isGroup, objects, untilMs: latest.atMs + pauseMs }];
}

export function describeSetAside({ latest, count, isGroup, objects, untilMs }: SetAside): string {
  const subject = isGroup ? `all work for ${latest.group}` : latest.key;
  const until = objects.length > 0 ? 'it changes' : formatTime(untilMs);
  return `${latest.component} has set aside ${subject} until ${until}, because it ${latest.cause} the control plane ${count} times`;
}
