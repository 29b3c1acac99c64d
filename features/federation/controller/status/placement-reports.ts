/** Collects the outcomes of each namespace's objects, and computes the status of its Placements from them. */
import { isRejection } from '../../../../schemas/federation/federation-report.js';
import type {
  PendingObject,
  Placement,
  PlacementRelease,
  PlacementStage,
  PlacementStatus,
  RolloutPolicy,
} from '../../../../schemas/federation/placement.js';
import type { ReleaseObjects } from '../../../../schemas/helm/release-objects.js';
import { setCondition } from '../../../../schemas/meta/conditions.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { Condition } from '../../../../schemas/meta/object.js';
import type { Member } from '../members.js';
import { listNames } from '../problems.js';
import { stagesOf } from '../rollout-stages.js';
import { unusedSettingsOf } from './unused-settings.js';

const PENDING_MAX = 20;
const STAGES_MAX = 100;
const HIDDEN = "not accepted; the Placement's status.pending has the cause";

export interface DeployedRecord extends Pick<PlacementRelease, 'name' | 'recordUid'> {
  readonly namespace: string;
  readonly objects: ReleaseObjects;
}

export interface HelmObject {
  /** See `referenceOf`. */
  readonly reference: string;
  /** Undefined if it is cluster-scoped. */
  readonly namespace: string | undefined;
  /** Undefined for a hook, on which Helm does not note its release. */
  readonly releaseNamespace: string | undefined;
}

export interface ObjectReport {
  /** `Kind/name`. */
  readonly object: string;
  /** The names of the Placements that apply, and of those that lose to an older one. */
  readonly placements: readonly string[];
  readonly overruled: readonly string[];
  /** Absent if the object is ready. */
  readonly pending: Omit<PendingObject, 'object'> | undefined;
  /** Present if Helm has created it. */
  readonly helm?: HelmObject | undefined;
  /** Absent if the reachable members have accepted its current version. */
  readonly unaccepted?: Omit<PendingObject, 'object'> | undefined;
}

export class PlacementReports {
  /** By namespace and ID. An undefined report is awaited. */
  readonly #reports = new Map<string, Map<string, ObjectReport | undefined>>();
  /** The namespaces in which each object has a report. */
  readonly #homes = new Map<string, Set<string>>();

  /** The namespace's Placements get no status until the object has been reconciled. */
  expect(namespace: string, id: string): void {
    this.#put(namespace, id, undefined);
  }

  #put(namespace: string, id: string, report: ObjectReport | undefined): void {
    this.#reports.set(namespace, (this.#reports.get(namespace) ?? new Map()).set(id, report));
    this.#homes.set(id, (this.#homes.get(id) ?? new Set<string>()).add(namespace));
  }

  /** Replaces an object's reports, by namespace. Returns the namespaces in which anything has changed. */
  replace(id: string, reports: ReadonlyMap<string, ObjectReport>): string[] {
    const left = [...(this.#homes.get(id) ?? [])].filter((namespace) => !reports.has(namespace));
    const changed = [...reports].filter(([namespace, one]) => !deepEqual(this.#reports.get(namespace)?.get(id), one));
    for (const namespace of left) {
      const others = this.#reports.get(namespace)!;
      if (others.delete(id) && others.size === 0) this.#reports.delete(namespace);
    }
    this.#homes.delete(id);
    for (const [namespace, report] of reports) this.#put(namespace, id, report);
    return [...left, ...changed.map(([namespace]) => namespace)];
  }

  /** Undefined while a report is awaited. `releases` are those whose objects all have current reports. */
  statusOf(
    { metadata, spec, status }: Placement,
    members: readonly Member[],
    now: string,
    releases: readonly DeployedRecord[] = [],
  ): PlacementStatus | undefined {
    const all = [...(this.#reports.get(metadata.namespace ?? '')?.values() ?? [])];
    if (!all.every((report) => report !== undefined)) return undefined;
    all.sort((a, b) => (a.object < b.object ? -1 : 1));
    const own = all.filter(({ placements }) => placements.includes(metadata.name));
    const pending = own
      .flatMap(({ object, pending: problem }) => (problem ? [{ object, ...problem }] : []))
      .sort((a, b) => urgencyOf(b) - urgencyOf(a));
    const lost = all.filter(({ overruled }) => overruled.includes(metadata.name));
    const inactive = members.filter(({ isActive }) => !isActive).map(({ name }) => name);
    const unused = listNames(
      unusedSettingsOf(
        spec,
        members,
        own.map(({ object }) => object),
      ),
    );
    const next = [
      members.length > 0 ? readyCondition(own.length, pending[0], unused) : noneSelected(spec),
      condition('ClustersReachable', inactive.length === 0, ['Reachable', 'ClustersUnreachable'], listNames(inactive)),
      condition('Conflict', lost.length > 0, ['OlderPlacement', 'NoConflict'], conflictMessage(lost)),
      condition('UnusedSettings', unused !== '', ['NoMatch', 'AllMatch'], unused),
    ];
    const observedGeneration = metadata.generation;
    return {
      observedGeneration,
      clusters: members.length,
      reachableClusters: members.length - inactive.length,
      objects: own.length,
      readyObjects: own.length - pending.length,
      ...(pending.length > 0 && { pending: pending.slice(0, PENDING_MAX) }),
      ...(releases.length > 0 && {
        releases: withPending(releases, all, metadata.name),
      }),
      ...(spec.rollout?.stagesBy && { stages: countStages(members, spec.rollout) }),
      conditions: next.reduce(
        (list, one) => setCondition(list, { ...one, observedGeneration }, now),
        status?.conditions ?? [],
      ),
    };
  }
}

/** Anyone can list any object in a record, so one that is annotated must also name the record's namespace. */
function belongsTo({ reference, namespace, releaseNamespace }: HelmObject, record: DeployedRecord): boolean {
  if (releaseNamespace !== undefined && releaseNamespace !== record.namespace) return false;
  return namespace === undefined
    ? record.objects.values().some((references) => references.has(reference))
    : record.objects.get(namespace)?.has(reference) === true;
}

/** Each Placement also answers for the objects that none selects. */
function withPending(
  releases: readonly DeployedRecord[],
  reports: readonly ObjectReport[],
  placement: string,
): PlacementRelease[] {
  const candidates = reports
    .filter(({ placements }) => placements.length === 0 || placements.includes(placement))
    .flatMap(({ object, helm, unaccepted }) =>
      helm && unaccepted ? [{ helm, pending: { object, ...unaccepted } }] : [],
    )
    .sort((a, b) => urgencyOf(b.pending) - urgencyOf(a.pending));
  return releases.map((record) => {
    const found = candidates.find(({ helm }) => belongsTo(helm, record));
    const pending =
      found && (isForeignHook(found.helm, record) ? { ...found.pending, message: HIDDEN } : found.pending);
    return { name: record.name, recordUid: record.recordUid, ...(pending && { pending }) };
  });
}

/** Nothing proves that such a hook is the record's, so the record's readers may not learn what members say about it. */
const isForeignHook = ({ namespace, releaseNamespace }: HelmObject, record: DeployedRecord): boolean =>
  releaseNamespace === undefined && namespace !== record.namespace;

/** A list is cut off, so it begins with what needs action. */
function urgencyOf(object: PendingObject): number {
  if (isRejection(object)) return 2;
  return object.reason === 'Progressing' ? 0 : 1;
}

const condition = (type: string, isTrue: boolean, reasons: readonly [string, string], message: string): Condition => ({
  type,
  status: isTrue ? 'True' : 'False',
  reason: reasons[isTrue ? 0 : 1],
  message,
});

const countStages = (members: readonly Member[], policy: RolloutPolicy): PlacementStage[] =>
  stagesOf(
    members.map((member) => ({ member })),
    policy,
  )
    .slice(0, STAGES_MAX)
    .map(([name = '', all]) => ({
      name,
      clusters: all.length,
      reachableClusters: all.filter(({ member }) => member.isActive).length,
    }));

function noneSelected({ sites }: Placement['spec']): Condition {
  const message = sites ? 'no Site matches spec.sites' : 'no member that the namespace may use matches spec.clusters';
  return condition('Ready', false, ['', 'NoClusters'], message);
}

function readyCondition(objects: number, first: PendingObject | undefined, unused: string) {
  const message = first
    ? `${first.object}: ${first.message}`
    : `all ${objects} objects are ready${unused && `, but ${unused}`}`;
  return condition('Ready', !first, ['Ready', first?.reason ?? ''], message);
}

const conflictMessage = (lost: readonly ObjectReport[]): string =>
  listNames(lost.map(({ object, placements }) => `${object} belongs to Placement ${placements[0]}`));
