/** Finds the objects of a release that the hub has accepted, but a member or site has not. Helm cannot see that. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ControllerContext } from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { isRejection, pendingOf } from '../../../schemas/federation/federation-report.js';
import { type PendingObject, type Placement, PLACEMENT_TYPE } from '../../../schemas/federation/placement.js';
import { keyOf, type ObjectKey } from '../../../schemas/meta/object.js';

/** Why a deployed release is not Ready. */
export interface Rejection {
  /** Unknown if no member can answer. */
  readonly ready: 'False' | 'Unknown';
  readonly message: string;
}

interface Rejections {
  readonly namespace: string;
  readonly ready: Rejection['ready'];
  readonly objects: readonly PendingObject[];
  /** The Placement's list is full of such objects, so it may omit others. */
  readonly isCutOff: boolean;
}

const TOO_MANY = 'Members lack more objects of the namespace than its Placement lists, which may include these.';
const UNREACHABLE: Rejection = { ready: 'Unknown', message: 'No member is reachable.' };

const rejectionsView: ViewSpec<Rejections> = {
  type: PLACEMENT_TYPE,
  project(placement) {
    const pending = pendingOf(placement as Placement);
    const { objects: all = 0, readyObjects = 0, reachableClusters } = (placement as Placement).status ?? {};
    const ready = reachableClusters === 0 ? 'Unknown' : 'False';
    const objects = ready === 'Unknown' ? pending : pending.filter(isRejection);
    const isCutOff = objects.length > 0 && objects.length === pending.length && all - readyObjects > pending.length;
    return { namespace: placement.metadata.namespace!, ready, objects, isCutOff };
  },
  indexes: { namespace: ({ namespace }) => [namespace] },
};

export class MemberRejections {
  #view: View<Rejections> | undefined;

  constructor(
    private readonly context: ControllerContext,
    private readonly kinds: Pick<KindCatalog, 'byType' | 'stored'>,
    private readonly findChartsOf: (namespace: string) => ObjectKey[],
  ) {}

  /** Describes the first such object. */
  async find(release: { name: string; namespace: string }, client: ResourceClient): Promise<Rejection | undefined> {
    const view = await this.#open();
    const placements = [...(view?.by('namespace', release.namespace) ?? [])];
    for (const { ready, objects } of placements)
      for (const { object, message } of objects)
        if ((await this.#readReleaseOf(object, release.namespace, client)) === release.name)
          return { ready, message: `${object}: ${message}` };
    // Just after a deployment, the Placements do not list the release's objects yet.
    if (placements.length > 0 && placements.every(({ ready }) => ready === 'Unknown')) return UNREACHABLE;
    const cutOff = placements.find(({ isCutOff }) => isCutOff);
    return cutOff && { ready: cutOff.ready, message: TOO_MANY };
  }

  async #open(): Promise<View<Rejections> | undefined> {
    if (!this.kinds.byType(PLACEMENT_TYPE)) return undefined;
    const view = await this.context.views.of(rejectionsView);
    if (view !== this.#view) this.context.watch(view, ({ namespace }) => this.findChartsOf(namespace));
    return (this.#view = view);
  }

  /** `reference` is `Kind/name`. */
  async #readReleaseOf(reference: string, namespace: string, client: ResourceClient): Promise<string | undefined> {
    const [kindName, name = ''] = reference.split('/');
    for (const { type, namespaced } of this.kinds.stored.filter(({ kind }) => kind === kindName)) {
      const found = await client.read(type, keyOf(namespaced ? namespace : undefined, name));
      if (found) return found.object.metadata.annotations?.['meta.helm.sh/release-name'];
    }
    return undefined;
  }
}
