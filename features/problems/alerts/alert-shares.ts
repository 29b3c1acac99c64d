/** Divides a receiver's alerts among namespaces. They are limited, because they are stored in its status. Pure. */
import type { FiringAlert } from '../../../schemas/monitoring/alert-receiver.js';

const SHARED_MAX = 200;
/** A posted alert cannot be taken back, so a namespace that comes late gets its share on top, up to this total. */
const OVERDRAWN_MAX = 500;
/** For cluster-scoped objects and kube-system, whatever the others use. */
const RESERVE = 100;
const CLUSTER = '';

const ownerOf = ({ labels: { namespace = CLUSTER } }: FiringAlert): string =>
  namespace === 'kube-system' ? CLUSTER : namespace;

/** Returns the new alerts that fit beside the firing ones, in their order. */
export function admitAlerts<T extends FiringAlert>(fresh: readonly T[], firing: readonly FiringAlert[]): T[] {
  const counts = new Map<string, number>();
  const rankOf = (alert: FiringAlert): number => {
    const rank = counts.get(ownerOf(alert)) ?? 0;
    counts.set(ownerOf(alert), rank + 1);
    return rank;
  };
  for (const alert of firing) rankOf(alert);
  const inTurns = fresh.map((alert) => ({ alert, rank: rankOf(alert) })).sort((a, b) => a.rank - b.rank);
  const admitted = new Set<T>();
  for (const { alert, rank } of inTurns) {
    const limit = rank < SHARED_MAX / counts.size ? OVERDRAWN_MAX : SHARED_MAX;
    if (firing.length + admitted.size < limit || (ownerOf(alert) === CLUSTER && rank < RESERVE)) admitted.add(alert);
  }
  return fresh.filter((alert) => admitted.has(alert));
}
