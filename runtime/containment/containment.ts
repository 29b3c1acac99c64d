/**
 * Keeps one request or object from stopping the control plane for good (docs/troubleshooting.md). Components run their
 * work through it, so that a stall or crash can be attributed, and so that work which is set aside is refused.
 */
import { StatusError } from '../../schemas/errors.js';
import { splitKey } from '../../schemas/meta/object.js';
import type { Clock, Timer } from '../process/clock.js';
import { summarize } from '../../schemas/messages/pod-summary.js';
import type { CacheEntry, ResourceCaches } from '../views/resource-cache.js';
import {
  decideSetAside,
  describeSetAside,
  digestOf,
  type Incident,
  NAMESPACE_GROUP,
  type ObjectState,
  type SetAside,
} from './incidents.js';
import type { Work, WorkTracker } from './work.js';

/** How often refused work asks again, because not every change of its object reaches it. */
export const RECHECK_MS = 5_000;
const RECENT_MS = 10 * 60_000;

/** It has no Retry-After, which would make clients hide the message for ten attempts. */
export class SetAsideError extends StatusError {
  constructor(setAside: SetAside) {
    super(503, 'ServiceUnavailable', describeSetAside(setAside));
  }
}

function groupOf({ group, key, objectKey = key }: Work): string | undefined {
  const { namespace } = splitKey(objectKey);
  return group ?? (namespace ? NAMESPACE_GROUP + namespace : undefined);
}

export class Containment {
  /** By component. */
  #setAside: ReadonlyMap<string, readonly SetAside[]> = new Map();
  #incidents: readonly Incident[] = [];
  #caches: Pick<ResourceCaches, 'loaded'> | undefined;
  readonly #digests = new WeakMap<CacheEntry, string>();

  constructor(
    readonly tracker: WorkTracker,
    private readonly clock: Clock,
  ) {}

  /** Must precede any work. */
  readObjectsFrom(caches: Pick<ResourceCaches, 'loaded'>): void {
    this.#caches = caches;
  }

  setIncidents(incidents: readonly Incident[]): void {
    this.#incidents = incidents;
    this.#setAside = Map.groupBy(decideSetAside(incidents), ({ latest }) => latest.component);
  }

  /** Without `key`, any key counts. */
  hasRecentIncident(component: string, key?: string): boolean {
    return this.#incidents.some(
      (one) => one.component === component && one.key === (key ?? one.key) && this.clock.now() - one.atMs < RECENT_MS,
    );
  }

  hasIncident({ component, key }: Work): boolean {
    return this.#incidents.some((incident) => incident.component === component && incident.key === key);
  }

  /** Includes what no longer applies. */
  get all(): SetAside[] {
    return [...this.#setAside.values()].flat();
  }

  /** False if the cache of one of its objects is not loaded. */
  applies({ objects, untilMs }: SetAside): boolean {
    return this.clock.now() < untilMs && objects.every(({ type, key, digest }) => this.#digestOf(type, key) === digest);
  }

  /** Returns the error with which the work is refused, if it is set aside. */
  refusalOf(work: Work): SetAsideError | undefined {
    if (this.#setAside.size === 0) return undefined;
    const covers = ({ isGroup, latest }: SetAside): boolean =>
      isGroup ? latest.group === groupOf(work) : latest.key === work.key;
    const found = this.#setAside.get(work.component)?.find((setAside) => covers(setAside) && this.applies(setAside));
    return found && new SetAsideError(found);
  }

  recheckLater(fn: () => void): Timer {
    return this.clock.after(RECHECK_MS, fn);
  }

  /** Identifies the work, and the current state of its objects, for an incident. */
  identify(work: Work): Pick<Incident, 'component' | 'key' | 'group' | 'objects'> {
    const { component, key, objectKey = key, types = [] } = work;
    const objects = [...types].sort().flatMap((type): ObjectState[] => {
      const digest = this.#digestOf(type, objectKey);
      return digest === undefined ? [] : [{ type, key: objectKey, digest }];
    });
    return { component, key, group: groupOf(work), objects };
  }

  #digestOf(type: string, key: string): string | undefined {
    const cache = this.#caches?.loaded(type);
    const entry = (cache?.withSummaries ?? cache)?.get(key);
    // Hosts must agree on a pod's digest, whether they have it whole or not.
    if (entry && !this.#digests.has(entry))
      this.#digests.set(entry, digestOf(type === 'pods' ? summarize(entry.object) : entry.object));
    return entry && this.#digests.get(entry);
  }
}

/** The dependency of components that contain their work. Absent in a process without a watchdog. */
export interface Contained {
  readonly containment?: Containment | undefined;
}

/** Runs `fn` as `work`. Throws SetAsideError instead if the work is set aside. */
export function contain<T>({ containment }: Contained, work: Work, fn: () => T): T {
  if (!containment) return fn();
  const refusal = containment.refusalOf(work);
  if (refusal) throw refusal;
  return containment.tracker.track(work, fn);
}

/** Attributes the synchronous `fn` to `work`, even if that is set aside. */
export function attribute<T>({ containment }: Contained, work: Work, fn: () => T): T {
  return containment ? containment.tracker.trackSync(work, fn) : fn();
}
