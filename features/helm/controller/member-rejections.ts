/** Finds out whether the members or sites have accepted the objects of a release. Helm sees only the hub. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ControllerContext } from '../../../runtime/reconcile/controller.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { isFederated, isForSites } from '../../../schemas/federation/federated-namespace.js';
import { isHalt, isRejection, withoutRetryNote } from '../../../schemas/federation/federation-report.js';
import {
  type PendingObject,
  type Placement,
  PLACEMENT_TYPE,
  type PlacementRelease,
} from '../../../schemas/federation/placement.js';
import { listReleaseObjects } from '../../../schemas/helm/release-objects.js';
import { keyOf, type KubeObject, type ObjectKey } from '../../../schemas/meta/object.js';
import type { Revision } from './release-history.js';

/** Why a deployed release is not Ready. */
export interface Rejection {
  /** Unknown while an answer is missing. */
  readonly ready: 'False' | 'Unknown';
  readonly message: string;
  /** Identifies how far the rollout has come, without the errors that members retry. Unset if that is unknown. */
  readonly step?: string;
  /** Set if no watched change will end it. */
  readonly retryMs?: number;
}

interface PlacementReleases {
  readonly name: string;
  readonly namespace: string;
  /** Empty while the status describes an earlier spec. */
  readonly releases: readonly PlacementRelease[];
}

interface RecordFacts {
  readonly recordUid?: string;
  /** The release's own, and those of its objects. */
  readonly namespaces: readonly string[];
  /** Why the objects are unknown. */
  readonly error?: string;
}

type RecordName = Pick<Revision, 'secretName'>;

/** Bounds the reads of a HelmChart whose lookup keeps failing. */
const RETRY_MS = 5_000;
const NO_PLACEMENT: Rejection = { ready: 'Unknown', message: 'The namespace has no Placement.' };

const releasesView: ViewSpec<PlacementReleases> = {
  type: PLACEMENT_TYPE,
  project(placement) {
    const { metadata, status } = placement as Placement;
    if (metadata.deletionTimestamp) return undefined;
    const releases = (status?.observedGeneration === metadata.generation && status?.releases) || [];
    return { name: metadata.name, namespace: metadata.namespace!, releases };
  },
  indexes: { namespace: ({ namespace }) => [namespace] },
};

/** Only the message of `Progressing` describes the rollout. Others quote errors, which may differ at each attempt. */
export const stepOf = ({ object, reason, message }: PendingObject): string =>
  `${object} ${reason === 'Progressing' ? withoutRetryNote(message) : reason}`;

function rejectionIn(
  { name, namespace, releases }: PlacementReleases,
  recordUid: string | undefined,
): Rejection | undefined {
  const release = releases.find((one) => one.recordUid === recordUid);
  if (!release) return { ready: 'Unknown', message: `The Placement ${name} does not report this revision yet.` };
  const { pending } = release;
  if (!pending) return undefined;
  const hasFailed = isRejection(pending) || isHalt(pending) || ['RolloutFailed', 'JobFailed'].includes(pending.reason);
  const message = `${pending.object}: ${pending.message}`;
  if (hasFailed) return { ready: 'False', message };
  return { ready: 'Unknown', message, step: `${namespace}/${name} ${stepOf(pending)}` };
}

const worstOf = (all: readonly (Rejection | undefined)[]): Rejection | undefined =>
  all.find((one) => one?.ready === 'False') ?? all.find((one) => one !== undefined);

export class MemberRejections {
  #view: View<PlacementReleases> | undefined;
  /** The view of Secrets has a new revision object whenever a record changes. */
  readonly #records = new WeakMap<RecordName, RecordFacts>();
  /** By namespace, the HelmCharts that have read its Placements since these last changed. */
  readonly #readers = new Map<string, Set<ObjectKey>>();

  constructor(
    private readonly context: ControllerContext,
    private readonly kinds: Pick<KindCatalog, 'byType'>,
  ) {}

  /**
   * Undefined only if all Placements report the revision as accepted, in each federated namespace that has its record
   * or one of its objects. `home` is the release's namespace. A change of these Placements enqueues `chart`. Never
   * rejects.
   */
  async find(
    chart: ObjectKey,
    home: string,
    deployed: RecordName | undefined,
    client: ResourceClient,
  ): Promise<Rejection | undefined> {
    try {
      const { recordUid, namespaces, error } = deployed ? await this.#read(home, deployed, client) : unread(home);
      // Without Placements, no object leaves the hub.
      if (error !== undefined && this.kinds.byType(PLACEMENT_TYPE)) return { ready: 'Unknown', message: error };
      const all: (Rejection | undefined)[] = [];
      for (const namespace of namespaces) {
        const rejection = await this.#findIn(chart, namespace, recordUid, client);
        const where = namespace === home ? '' : `In the namespace ${namespace}: `;
        all.push(rejection && { ...rejection, message: where + rejection.message });
      }
      return worstOf(all);
    } catch (error) {
      const message = `Failed to read the release, its namespaces or their Placements: ${(error as Error).message}`;
      return { ready: 'Unknown', message, retryMs: RETRY_MS };
    }
  }

  async #read(home: string, deployed: RecordName, client: ResourceClient): Promise<RecordFacts> {
    const known = this.#records.get(deployed);
    if (known) return known;
    const secret = (await client.read('secrets', keyOf(home, deployed.secretName)))?.object;
    if (!secret) throw new Error(`the Secret ${deployed.secretName} does not exist`);
    const facts = factsOf(secret);
    this.#records.set(deployed, facts);
    return facts;
  }

  async #findIn(
    chart: ObjectKey,
    namespace: string,
    recordUid: string | undefined,
    client: ResourceClient,
  ): Promise<Rejection | undefined> {
    const metadata = (await client.read('namespaces', namespace))?.object.metadata;
    if (!isFederated(metadata) && !isForSites(metadata)) return undefined;
    if (!this.kinds.byType(PLACEMENT_TYPE)) return { ...NO_PLACEMENT, retryMs: RETRY_MS };
    const view = await this.#open();
    this.#readers.set(namespace, (this.#readers.get(namespace) ?? new Set<ObjectKey>()).add(chart));
    assertReadable(view, namespace);
    const all = Array.from(view.by('namespace', namespace), (placement) => rejectionIn(placement, recordUid));
    return all.length === 0 ? NO_PLACEMENT : worstOf(all);
  }

  async #open(): Promise<View<PlacementReleases>> {
    const view = await this.context.views.of(releasesView);
    if (view !== this.#view) this.context.watch(view, ({ namespace }) => this.#takeReaders(namespace));
    return (this.#view = view);
  }

  #takeReaders(namespace: string): ObjectKey[] {
    const readers = [...(this.#readers.get(namespace) ?? [])];
    this.#readers.delete(namespace);
    return readers;
  }
}

const unread = (home: string): RecordFacts => ({ namespaces: [home] });

function factsOf(secret: KubeObject): RecordFacts {
  const { namespace, name, uid } = secret.metadata;
  try {
    return { recordUid: uid, namespaces: [...listReleaseObjects(secret).keys()] };
  } catch (error) {
    // A parser's message could quote the values.
    const cause = error instanceof RangeError ? error.message : 'it is not a valid Helm release';
    return { ...unread(namespace!), error: `Failed to list the objects in the Secret ${name}: ${cause}.` };
  }
}
