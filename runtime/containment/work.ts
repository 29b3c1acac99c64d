/** A unit of work for one request or object, to which a stall or crash of the process can be attributed. */
import type { ObjectKey } from '../../schemas/meta/object.js';

export interface Work {
  /** What does the work, such as `deployment-controller`. */
  readonly component: string;
  /** What it works on. */
  readonly key: string;
  /** The work is tried again when an object with its key and one of these types changes; without one, after a pause. */
  readonly types?: Iterable<string>;
  /** Defaults to `key`. */
  readonly objectKey?: ObjectKey;
  /** What is set aside as a whole if too many of its keys fail. Defaults to the object's namespace. */
  readonly group?: string;
}

/** The port through which a watchdog knows the work in hand. */
export interface WorkTracker {
  /** Tracks `fn` across its awaits, until the promise that it returns settles. */
  track<T>(work: Work, fn: () => T): T;
  /** Much cheaper, for a function that does not await. */
  trackSync<T>(work: Work, fn: () => T): T;
}

/** Controllers of several types prefix their keys with `TYPE|` or `WORD:`. */
export function reconcileWork(component: string, key: string, types: Iterable<string>): Work {
  const bar = key.indexOf('|');
  if (bar >= 0) return { component, key, types: [key.slice(0, bar)], objectKey: key.slice(bar + 1) };
  return { component, key, types, objectKey: key.slice(key.lastIndexOf(':', key.indexOf('/')) + 1) };
}

/** Reading an object into any view, including what the view's listeners do with it. */
export const viewWork = (type: string, key: ObjectKey): Work => ({
  component: `the view of ${type}`,
  key,
  types: [type],
});

export const SCHEDULER_COMPONENT = 'the scheduler';

export const schedulingWork = (pod: ObjectKey): Work => ({ component: SCHEDULER_COMPONENT, key: pod, types: ['pods'] });
