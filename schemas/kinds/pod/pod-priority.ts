/** Identifies system-critical pods. */
import type { Pod } from '../../meta/object.js';

/** The priority of `system-cluster-critical`. */
const CRITICAL = 2_000_000_000;

/** Nodes never evict critical pods under resource pressure. */
export const isCritical = ({ spec }: Pick<Pod, 'spec'>): boolean => (spec.priority ?? 0) >= CRITICAL;
