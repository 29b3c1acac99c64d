/**
 * Derives the selector for default topology spread constraints from a pod's Services and ReplicaSet, as in Kubernetes.
 */
import type { LabelSelector, Labels } from '../../../schemas/meta/label-selector.js';
import { containsLabels } from '../../../schemas/meta/label-selector.js';
import type { KubeObject, ReplicaSet, Service } from '../../../schemas/meta/object.js';
import type { PodIdentity } from '../../../schemas/messages/auction.js';
import type { View, Views, ViewSpec } from '../../../runtime/views/view.js';
import type { UnboundPod } from '../facts/scheduling-views.js';

interface SelectingService {
  readonly namespace: string;
  readonly selector: Labels;
}

const servicesView: ViewSpec<SelectingService> = {
  type: 'services',
  project: (object: KubeObject) => {
    const { metadata, spec } = object as Service;
    const selector = (spec?.selector ?? {}) as Labels;
    return Object.keys(selector).length > 0 ? { namespace: metadata.namespace ?? '', selector } : undefined;
  },
  indexes: { namespace: ({ namespace }) => [namespace] },
};

const replicaSetsView: ViewSpec<LabelSelector> = {
  type: 'replicasets.apps',
  project: (object: KubeObject) => (object as ReplicaSet).spec?.selector as LabelSelector | undefined,
};

export type Owned = Pick<UnboundPod, 'identity' | 'replicaSet'>;

export class DefaultSelectors {
  /** Cache of the merged selectors of each pod's Services. Cleared when any Service changes. */
  #ofServices = new WeakMap<PodIdentity, Labels>();

  private constructor(
    private readonly services: View<SelectingService>,
    private readonly replicaSets: View<LabelSelector>,
  ) {
    services.onChange(() => {
      this.#ofServices = new WeakMap();
    });
  }

  static async open(views: Views): Promise<DefaultSelectors> {
    return new DefaultSelectors(...(await Promise.all([views.of(servicesView), views.of(replicaSetsView)])));
  }

  /** Returns undefined if the pod has neither a Service nor a ReplicaSet. Default constraints do not apply then. */
  of({ identity, replicaSet }: Owned): LabelSelector | undefined {
    const labels = this.#servicesOf(identity);
    const owner = replicaSet === undefined ? undefined : this.replicaSets.get(replicaSet);
    const matchLabels = { ...labels, ...owner?.matchLabels };
    const matchExpressions = owner?.matchExpressions ?? [];
    if (Object.keys(matchLabels).length + matchExpressions.length === 0) return undefined;
    return { matchLabels, ...(matchExpressions.length > 0 ? { matchExpressions } : {}) };
  }

  #servicesOf(identity: PodIdentity): Labels {
    let labels = this.#ofServices.get(identity);
    if (!labels) {
      const merged: Record<string, string> = {};
      for (const { selector } of this.services.by('namespace', identity.namespace)) {
        if (containsLabels(selector, identity.labels)) Object.assign(merged, selector);
      }
      this.#ofServices.set(identity, (labels = merged));
    }
    return labels;
  }
}
