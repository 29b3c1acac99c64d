/**
 * Orders the versions of an API group by priority. See
 * https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definition-versioning/#version-priority.
 */

const STAGES: Readonly<Record<string, number>> = { alpha: 1, beta: 2 };

/**
 * Returns [stage, major, minor], where stable has the highest stage, or undefined if the name doesn't follow the
 * pattern.
 */
function ranksOf(version: string): readonly number[] | undefined {
  const match = /^v([1-9]\d*)(?:(alpha|beta)([1-9]\d*))?$/.exec(version);
  return match ? [STAGES[match[2] ?? ''] ?? 3, Number(match[1]), Number(match[3] ?? 0)] : undefined;
}

/**
 * A comparator that sorts the preferred version first: v10, v2, v1, v11beta2, v10beta3, v3beta1, v12alpha1, foo1,
 * foo10.
 */
export function byPreference(a: string, b: string): number {
  const [first, second] = [ranksOf(a), ranksOf(b)];
  if (!first || !second) return first ? -1 : second ? 1 : a < b ? -1 : a > b ? 1 : 0;
  const differing = first.findIndex((rank, i) => rank !== second[i]);
  return differing < 0 ? 0 : second[differing]! - first[differing]!;
}
