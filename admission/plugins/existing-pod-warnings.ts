/**
 * Builds the warnings about existing pods when a namespace's PodSecurity level becomes stricter. The pods keep running,
 * but would not be admitted again.
 */
import { admission as limits } from '../../schemas/limits.js';
import { type Clock, sleep } from '../../runtime/process/clock.js';
import type { CacheEntry } from '../../runtime/views/resource-cache.js';

/** Moves the first pod of each controller to the front, because a controller's pods are mostly alike. */
function firstOfEach(pods: readonly CacheEntry[]): readonly CacheEntry[] {
  const seen = new Set<string>();
  const others: CacheEntry[] = [];
  const first = pods.filter((pod) => {
    const owner = pod.ties.ownerReferences?.find(({ controller }) => controller);
    if (!owner || !seen.has(owner.uid)) {
      if (owner) seen.add(owner.uid);
      return true;
    }
    others.push(pod);
    return false;
  });
  return [...first, ...others];
}

/** Builds one line per set of violations, which names only the first pod. */
function groupViolations(beyond: ReadonlyMap<string, readonly string[]>): string[] {
  const lines = [...beyond].map(([reasons, names]) => {
    const [first] = names.toSorted();
    const others = names.length - 1;
    const more = others === 0 ? '' : ` (and ${others} other ${others === 1 ? 'pod' : 'pods'})`;
    return `${first}${more}: ${reasons}`;
  });
  return lines.sort();
}

/** `reasonsOf` returns a pod's violations of the new level, or '' if there are none. */
export async function existingPodWarnings(
  namespace: { readonly name: string; readonly level: string },
  pods: readonly CacheEntry[],
  reasonsOf: (pod: object) => string,
  clock: Clock,
): Promise<readonly string[]> {
  const beyond = new Map<string, string[]>();
  const endMs = clock.monotonic() + limits.checkPodsTimeoutMs;
  let evaluatedCount = 0;
  for (const pod of firstOfEach(pods).slice(0, limits.checkedPodsMax)) {
    const reasons = reasonsOf(pod.object);
    const names = beyond.get(reasons) ?? [];
    if (reasons) beyond.set(reasons, names);
    names.push(pod.name);
    evaluatedCount++;
    if (clock.monotonic() >= endMs) break;
    if (evaluatedCount % limits.checkedPodsPerTurn === 0) await sleep(clock, 0);
  }
  const some = `new PodSecurity enforce level only checked against the first ${evaluatedCount} of ${pods.length} existing pods`;
  const head = `existing pods in namespace "${namespace.name}" violate the new PodSecurity enforce level "${namespace.level}"`;
  return [
    ...(evaluatedCount < pods.length ? [some] : []),
    ...(beyond.size > 0 ? [head] : []),
    ...groupViolations(beyond),
  ];
}
