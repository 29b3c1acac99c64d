import { isOrphaningStop, STOPPED, type WorkSpec } from '../../../../schemas/federation/work.js';
import type { Condition } from '../../../../schemas/meta/object.js';

/**
 * Whether an agent from before 0.2.0 has confirmed this tombstone, and left the StatefulSet running. `deleted` is the
 * Work's current condition `Deleted`.
 */
export const isStopIgnored = (spec: WorkSpec, deleted: Condition | undefined): boolean =>
  deleted?.status === 'True' && deleted.reason !== STOPPED && isOrphaningStop(spec);
