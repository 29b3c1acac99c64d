/**
 * Evaluates a pod against one level and version of the Pod Security Standards. To add a check, add it to one of the
 * lists in `CHECKS`.
 */
import type { KubeObject, PodTemplateSpec } from '../../schemas/meta/object.js';
import { capabilityChecks } from './capabilities.js';
import type { Check, CheckedPod, PodCheckFunction, Violation } from './check.js';
import { hostAccessChecks } from './host-access.js';
import type { LevelVersion } from './policy-labels.js';
import { privilegeChecks } from './privileges.js';
import { seccompChecks } from './seccomp.js';
import { securityModuleChecks } from './security-modules.js';
import { sysctlChecks } from './sysctls.js';
import { ulimitChecks } from './ulimits.js';
import { userChecks } from './users.js';
import { volumeChecks } from './volumes.js';

/** Sorted in the order in which violations are reported. */
const CHECKS: readonly Check[] = [
  privilegeChecks,
  capabilityChecks,
  hostAccessChecks,
  volumeChecks,
  userChecks,
  seccompChecks,
  securityModuleChecks,
  sysctlChecks,
  ulimitChecks,
]
  .flat()
  .sort((a, b) => (sortKeyOf(a) < sortKeyOf(b) ? -1 : 1));

function sortKeyOf({ level, id }: Check): string {
  return `${level} ${id}`;
}

/** The last minor version that changed a check. Later versions behave the same. */
const NEWEST = Math.max(...CHECKS.flatMap(({ since }) => since.map(([minor]) => minor)));

const checksByVersion = new Map<string, readonly PodCheckFunction[]>();

function checksFor({ level, version }: LevelVersion): readonly PodCheckFunction[] {
  const minor = version === 'latest' ? NEWEST : Math.min(NEWEST, Number(version.slice('v1.'.length)));
  const key = `${level} ${minor}`;
  let found = checksByVersion.get(key);
  if (!found) checksByVersion.set(key, (found = selectChecks(level, minor)));
  return found;
}

function selectChecks(level: LevelVersion['level'], minor: number): readonly PodCheckFunction[] {
  const applicable = CHECKS.flatMap((check) => {
    const [, judge] = check.since.findLast(([from]) => from <= minor) ?? [];
    const isInLevel = level === 'restricted' || level === check.level;
    return judge && isInLevel ? [{ id: check.id, judge, replaces: check.replaces }] : [];
  });
  return applicable.filter(({ id }) => !applicable.some(({ replaces }) => replaces === id)).map(({ judge }) => judge);
}

/** `pod` is a pod or a pod template. */
export function violationsOf(pod: Pick<KubeObject, 'spec'> | PodTemplateSpec, against: LevelVersion): Violation[] {
  if (against.level === 'privileged') return [];
  const { spec = { containers: [] }, metadata } = pod as PodTemplateSpec;
  const { initContainers = [], containers, ephemeralContainers = [] } = spec;
  const all = [...initContainers, ...containers, ...ephemeralContainers] as CheckedPod['containers'];
  const checked = { annotations: metadata?.annotations ?? {}, spec, containers: all };
  return checksFor(against).flatMap((evaluate) => evaluate(checked) ?? []);
}

export const reasonsOf = (violations: readonly Violation[]): string =>
  violations.map(({ reason }) => reason).join(', ');

export const detailsOf = (violations: readonly Violation[]): string =>
  violations.map(({ reason, detail }) => `${reason} (${detail})`).join(', ');
