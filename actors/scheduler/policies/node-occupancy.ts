/** What the pods on each node request, divided by how soon that capacity may become free. */
import type { PodRequest } from '../../../schemas/messages/auction.js';
import type { Pod } from '../../../schemas/meta/object.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { Use } from '../bidding/ledger.js';
import { boundPodsView } from '../facts/scheduling-views.js';
import type { PodLocations } from '../topology/pod-locations.js';

export interface LastingPod {
  readonly node: string;
  readonly request: PodRequest;
  readonly isPermanent: boolean;
}

/** Bound pods that never finish by themselves. DaemonSet and static pods are permanent: they leave with the node. */
export const lastingPodsView: ViewSpec<LastingPod> = {
  type: 'pods',
  readsSummaries: true,
  concerns: (key, fields) => boundPodsView.concerns!(key, fields),
  project(object, key) {
    const { metadata, spec } = object as Pod;
    const bound = (spec.restartPolicy ?? 'Always') === 'Always' ? boundPodsView.project(object, key) : undefined;
    if (!bound || bound.isTerminating) return undefined;
    const owner = metadata.ownerReferences?.find(({ controller }) => controller)?.kind;
    return { node: bound.node, request: bound.request, isPermanent: owner === 'DaemonSet' || owner === 'Node' };
  },
};

const EMPTY = new Use();

class UseByNode {
  readonly #uses = new Map<string, Use>();

  /** The result must not be changed. */
  of(node: string): Use {
    return this.#uses.get(node) ?? EMPTY;
  }

  change(node: string, request: PodRequest, by: 1 | -1): void {
    const use = this.#uses.get(node) ?? new Use();
    use.change(request, by);
    if (use.pods === 0) this.#uses.delete(node);
    else this.#uses.set(node, use);
  }
}

export class NodeOccupancy {
  /** Bound, awarded and nominated pods. */
  readonly all = new UseByNode();
  /** Includes the permanent pods. */
  readonly lasting = new UseByNode();
  readonly permanent = new UseByNode();
  readonly #subscriptions: readonly (() => void)[];

  constructor(locations: PodLocations, lasting: View<LastingPod>) {
    for (const [, pod] of lasting.all()) this.count(pod, 1);
    this.#subscriptions = [
      locations.watch(({ node, request }, by) => this.all.change(node, request, by)),
      lasting.onChange(({ before, after }) => {
        if (before) this.count(before, -1);
        if (after) this.count(after, 1);
      }),
    ];
  }

  count({ node, request, isPermanent }: LastingPod, by: 1 | -1): void {
    this.lasting.change(node, request, by);
    if (isPermanent) this.permanent.change(node, request, by);
  }

  stop(): void {
    for (const unsubscribe of this.#subscriptions) unsubscribe();
  }
}
