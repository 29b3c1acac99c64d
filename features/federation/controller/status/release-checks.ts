/**
 * Finds out when the reports of a namespace's objects describe a revision of a Helm release. Helm marks its record as
 * deployed after it has written all objects, so each reconcile that begins after that sees what Helm has written.
 */
import type { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import type { ControllerContext } from '../../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../../runtime/views/view.js';
import type { Placement } from '../../../../schemas/federation/placement.js';
import { HELM_CHART_TYPE } from '../../../../schemas/helm/helm-chart.js';
import { listReleaseObjects } from '../../../../schemas/helm/release-objects.js';
import { keyOfObject, type KubeObject, type ObjectKey } from '../../../../schemas/meta/object.js';
import type { DeployedRecord } from './placement-reports.js';

/** Keeps a Placement below about 200 kB. The HelmCharts of further releases stay Unknown. */
const RELEASES_MAX = 256;
/** Helm's limit. */
const NAME_LENGTH_MAX = 53;

/** An unreadable record is left out, so its HelmChart stays Unknown. The Helm controller reports the cause. */
function deployedRecordOf(secret: KubeObject): DeployedRecord | undefined {
  const { namespace = '', uid, labels: { owner, status, name } = {} } = secret.metadata;
  if (owner !== 'helm' || status !== 'deployed' || !name || name.length > NAME_LENGTH_MAX) return undefined;
  try {
    return { namespace, name, recordUid: uid, objects: listReleaseObjects(secret) };
  } catch {
    return undefined;
  }
}

const recordsView: ViewSpec<DeployedRecord> = {
  type: 'secrets',
  concerns: (key) => key.includes('/sh.helm.release.v1.'),
  project: deployedRecordOf,
  indexes: { namespace: ({ objects }) => [...objects.keys()] },
};

interface Check {
  readonly namespace: string;
  readonly recordUids: ReadonlySet<string>;
  /** The IDs of the objects that have yet to be reconciled. */
  readonly awaited: Set<string>;
}

export interface CheckedObjects {
  /** The IDs of all objects that the Placement may report, including those committed just before the call. */
  listFresh(placement: Placement): Promise<readonly string[]>;
  enqueuePlacements(namespace: string): void;
}

export class ReleaseChecks {
  #records: View<DeployedRecord> | undefined;
  /** The latest check of each Placement. */
  readonly #checks = new Map<ObjectKey, Check>();
  /** By object, the checks that wait for its next reconcile, and those that wait for the current one. */
  readonly #queued = new Map<string, Check[]>();
  readonly #running = new Map<string, Check[]>();

  constructor(
    private readonly context: ControllerContext,
    private readonly kinds: Pick<KindCatalog, 'byType'>,
    private readonly objects: CheckedObjects,
  ) {}

  /** Call when the kinds have changed. A cluster without HelmCharts does not follow the records. */
  async open(): Promise<void> {
    if (!this.kinds.byType(HELM_CHART_TYPE)) return;
    const records = await this.context.views.of(recordsView);
    if (records !== this.#records)
      this.context.watch(records, ({ objects }) => {
        for (const namespace of objects.keys()) this.objects.enqueuePlacements(namespace);
        return [];
      });
    // The schema of an earlier version may have pruned the releases until now.
    else for (const { namespace } of this.#checks.values()) this.objects.enqueuePlacements(namespace);
    this.#records = records;
  }

  /** Call before a reconcile reads its object. */
  begin(id: string): void {
    const checks = this.#queued.get(id);
    if (!checks) return;
    this.#queued.delete(id);
    this.#running.set(id, [...(this.#running.get(id) ?? []), ...checks]);
  }

  /** Call when the reconcile has replaced or removed its object's report. */
  finish(id: string): void {
    for (const { awaited, namespace } of this.#running.get(id) ?? [])
      if (awaited.delete(id) && awaited.size === 0) this.objects.enqueuePlacements(namespace);
    this.#running.delete(id);
  }

  /** The records that the reports describe. A new controller reconciles all objects, so stored ones need no check. */
  checkedOf(placement: Placement): DeployedRecord[] {
    const check = this.#checks.get(keyOfObject(placement));
    const stored = (placement.status?.releases ?? []).map(({ recordUid }) => recordUid);
    const checked = new Set([...stored, ...(check?.awaited.size === 0 ? check.recordUids : [])]);
    return this.#recordsOf(placement).filter(({ recordUid }) => checked.has(recordUid));
  }

  /** Reconciles the Placement's objects again if there is a new record, unless a check is still running. */
  async start(placement: Placement): Promise<void> {
    const [key, records] = [keyOfObject(placement), this.#recordsOf(placement)];
    if (this.#checks.get(key)?.awaited.size || this.checkedOf(placement).length === records.length) return;
    const check: Check = {
      namespace: placement.metadata.namespace!,
      recordUids: new Set(records.map(({ recordUid }) => recordUid)),
      awaited: new Set(await this.objects.listFresh(placement)),
    };
    this.#checks.set(key, check);
    for (const id of check.awaited) {
      this.#queued.set(id, [...(this.#queued.get(id) ?? []), check]);
      this.context.enqueue(id);
    }
    if (check.awaited.size === 0) this.objects.enqueuePlacements(check.namespace);
  }

  forget(placement: ObjectKey): void {
    this.#checks.delete(placement);
  }

  /** The namespace's own records come first, so that those of other namespaces cannot displace them. */
  #recordsOf({ metadata }: Placement): DeployedRecord[] {
    const records = [...(this.#records?.by('namespace', metadata.namespace!) ?? [])];
    const rankOf = ({ namespace, name, recordUid }: DeployedRecord): string =>
      `${namespace === metadata.namespace ? 0 : 1}${name}${recordUid}`;
    return records.sort((a, b) => (rankOf(a) < rankOf(b) ? -1 : 1)).slice(0, RELEASES_MAX);
  }
}
