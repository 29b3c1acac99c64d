/** Finds out whether the members or sites have accepted the objects of a release. Helm sees only the hub. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ControllerContext } from '../../../runtime/reconcile/controller.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { isFederated, isForSites } from '../../../schemas/federation/federated-namespace.js';
import { isRejection } from '../../../schemas/federation/federation-report.js';
import { type Placement, PLACEMENT_TYPE, type PlacementRelease } from '../../../schemas/federation/placement.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';

/** Why a deployed release is not Ready. */
export interface Rejection {
  /** Unknown while an answer is missing. */
  readonly ready: 'False' | 'Unknown';
  readonly message: string;
  /** Set if no watched change will end it. */
  readonly retryMs?: number;
}

interface PlacementReleases {
  readonly name: string;
  readonly namespace: string;
  /** Empty while the status describes an earlier spec. */
  readonly releases: readonly PlacementRelease[];
}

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

function rejectionIn({ name, releases }: PlacementReleases, recordUid: string | undefined): Rejection | undefined {
  const release = releases.find((one) => one.recordUid === recordUid);
  if (!release) return { ready: 'Unknown', message: `The Placement ${name} does not report this revision yet.` };
  const { pending } = release;
  if (!pending) return undefined;
  return { ready: isRejection(pending) ? 'False' : 'Unknown', message: `${pending.object}: ${pending.message}` };
}

export class MemberRejections {
  #view: View<PlacementReleases> | undefined;

  constructor(
    private readonly context: ControllerContext,
    private readonly kinds: Pick<KindCatalog, 'byType'>,
    private readonly findChartsOf: (namespace: string) => ObjectKey[],
  ) {}

  /**
   * Undefined only if the namespace is not federated, or if all its Placements report the revision as accepted.
   * `recordUid` is the UID of the deployed revision's Secret, if that is known. Never rejects.
   */
  async find(namespace: string, recordUid: string | undefined, client: ResourceClient): Promise<Rejection | undefined> {
    try {
      const metadata = (await client.read('namespaces', namespace))?.object.metadata;
      if (!isFederated(metadata) && !isForSites(metadata)) return undefined;
      if (!this.kinds.byType(PLACEMENT_TYPE)) return { ...NO_PLACEMENT, retryMs: RETRY_MS };
      const view = await this.#open();
      assertReadable(view, namespace);
      const all = Array.from(view.by('namespace', namespace), (placement) => rejectionIn(placement, recordUid));
      if (all.length === 0) return NO_PLACEMENT;
      return all.find((one) => one?.ready === 'False') ?? all.find((one) => one !== undefined);
    } catch (error) {
      const message = `Failed to read the namespace or its Placements: ${(error as Error).message}`;
      return { ready: 'Unknown', message, retryMs: RETRY_MS };
    }
  }

  async #open(): Promise<View<PlacementReleases>> {
    const view = await this.context.views.of(releasesView);
    if (view !== this.#view) this.context.watch(view, ({ namespace }) => this.findChartsOf(namespace));
    return (this.#view = view);
  }
}
