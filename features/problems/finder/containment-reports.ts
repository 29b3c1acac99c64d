/** Reports the work that is set aside, and a process that runs without controllers. */
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import { CONTROL_PLANE_KIND, type ProblemObject } from '../../../schemas/problems/problem.js';
import type { Contained } from '../../../runtime/containment/containment.js';
import { readControllersOff } from '../../../runtime/containment/controllers-off.js';
import { describeSetAside, NAMESPACE_GROUP, type SetAside } from '../../../runtime/containment/incidents.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import { argumentsOf, type Finding } from './finding.js';
import type { Report } from './group-findings.js';
import type { ProblemScope } from './problem-scope.js';

export interface ContainmentSources extends Contained {
  readonly records?:
    | Pick<
        SnapshotStore,
        'getRecord' | 'unreachableServers' | 'writeWarnings' | 'encrypts' | 'encryptionError' | 'format'
      >
    | undefined;
}

const REPORT_IT = 'This is a defect of Troupe: please report it with the stack that the process printed.';

export const ofControlPlane = (name: string, finding: Finding, command: string, namespace?: string): Report => {
  const object: ProblemObject = { kind: CONTROL_PLANE_KIND, namespace, name };
  return { finding, object, owner: object, event: undefined, command };
};

export async function findSetAside({ containment }: Contained, scope: ProblemScope): Promise<Report[]> {
  const reports: Report[] = [];
  for (const setAside of containment?.all ?? []) {
    for (const { type } of setAside.objects) await scope.load(type);
    if (containment?.applies(setAside)) reports.push(...(await reportsOf(setAside, scope)));
  }
  return reports;
}

async function reportsOf(setAside: SetAside, scope: ProblemScope): Promise<Report[]> {
  const { latest, objects, isGroup } = setAside;
  const cause = `${describeSetAside(setAside).replace(/^the /, 'The ')}.`;
  // A StatefulSet's claim may have its name, and must not be deleted on this advice.
  const remedy =
    objects.length > 1 ? 'Several objects have this name, so this one may not be the cause.' : 'Correct or delete it.';
  const advice = objects.length > 0 ? `${remedy} To try it again, annotate it. ${REPORT_IT}` : REPORT_IT;
  const finding: Finding = { reason: 'SetAside', sinceMs: latest.atMs, cause, advice };
  if (objects.length === 0) {
    const { group = '', component } = latest;
    const namespace = isGroup && group.startsWith(NAMESPACE_GROUP) ? group.slice(NAMESPACE_GROUP.length) : undefined;
    // A key may name any user or object.
    const isVisible = await scope.includes(namespace ? 'pods' : 'secrets', namespace);
    return isVisible ? [ofControlPlane(component, finding, 'troupe support-bundle', namespace)] : [];
  }
  const reports: Report[] = [];
  for (const { type, key } of objects) {
    const entry = (await scope.load(type))?.get(key);
    if (!entry || !(await scope.includes(type, entry.namespace))) continue;
    const { object, namespace, name } = entry;
    const command = `kubectl get ${type} ${argumentsOf(object)} -o yaml`;
    const owner = await scope.ownerOf(object.kind, entry);
    reports.push({ finding, object: { kind: object.kind, namespace, name }, owner, event: undefined, command });
  }
  return reports;
}

/** Shown to everyone, because it explains why nothing happens. */
export async function findControllersOff({ records }: ContainmentSources, nowMs: number): Promise<Report[]> {
  if (!records) return [];
  const off = await readControllersOff(records, nowMs).catch(({ message }: Error) => {
    throw new ServiceUnavailableError(message);
  });
  if (!off) return [];
  const finding: Finding = {
    reason: 'ControllersOff',
    sinceMs: off.sinceMs,
    cause: 'The process runs without controllers, so pods are not scheduled, replaced or cleaned up.',
    advice: 'Restart it without --no-controllers.',
  };
  return [ofControlPlane(off.process, finding, 'troupe actors')];
}
