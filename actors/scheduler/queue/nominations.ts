/**
 * A nomination reserves capacity on a node for a pod that waits for its victims to terminate or its volumes to be
 * bound. Pods of equal or lower priority cannot use that capacity.
 */
import type { KubeObject, ObjectKey, Pod } from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import type { CallForBids, PodRequest } from '../../../schemas/messages/auction.js';
import type { Written } from '../../../schemas/messages/resource.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { podRequestOf } from '../facts/pod-request.js';

export interface NominatedPod {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly node: string;
  readonly priority: number;
  readonly request: PodRequest;
}

/** Indexed by `node`. */
export const nominatedPodsView: ViewSpec<NominatedPod> = {
  type: 'pods',
  readsSummaries: true,
  concerns: (_, fields) => Boolean(fields['status.nominatedNodeName']),
  project: (object: KubeObject, key: ObjectKey) => {
    const { metadata, spec, status } = object as Pod;
    const node = status?.nominatedNodeName;
    if (!node || spec.nodeName || metadata.deletionTimestamp !== undefined || isTerminalPhase(status.phase)) {
      return undefined;
    }
    return { key, uid: metadata.uid, node, priority: spec.priority ?? 0, request: podRequestOf(object as Pod) };
  },
  indexes: { node: ({ node }) => [node] },
};

/** Sets an unbound pod's `status.nominatedNodeName`, or clears it if `node` is undefined. Idempotent. */
export function setNominatedNode(
  client: ResourceClient,
  { key, uid }: Pick<NominatedPod, 'key' | 'uid'>,
  node: string | undefined,
): Promise<Written | undefined> {
  return client.updateStatus<Pod>('pods', key, uid, ({ spec, status = {} }) => {
    const { nominatedNodeName, ...rest } = status;
    if (spec.nodeName || (nominatedNodeName || undefined) === node) return undefined;
    return node === undefined ? rest : { ...rest, nominatedNodeName: node };
  });
}

interface NominationLedger {
  /** True if the ledger already counts the pod. */
  has(uid: string): boolean;
  node(name: string): { readonly use: { change(request: PodRequest, sign: 1 | -1): void } } | undefined;
}

export interface AppliedNominations {
  /** Nodes that are nominated for the call's own pods. */
  readonly own: ReadonlySet<string> | undefined;
  undo(): void;
}

const NOTHING: AppliedNominations = { own: undefined, undo: () => {} };

export class Nominations {
  constructor(private readonly nominated: View<NominatedPod>) {}

  /**
   * Temporarily adds to the ledger the nominations that the call's pods must respect, and the placements of the other
   * members of their group. The caller must call `undo`.
   */
  apply(
    ledger: NominationLedger,
    { priority = Number.POSITIVE_INFINITY, nominees = [], besides = [] }: CallForBids,
  ): AppliedNominations {
    if (besides.length + this.nominated.size === 0) return NOTHING;
    const uids = new Set(nominees);
    const own = new Set<string>();
    const taken = [...besides];
    const placed = new Set(besides.map(({ uid }) => uid));
    for (const [, pod] of this.nominated.all()) {
      if (uids.has(pod.uid)) own.add(pod.node);
      else if (pod.priority >= priority && !placed.has(pod.uid) && !ledger.has(pod.uid)) taken.push(pod);
    }
    for (const { node, request } of taken) ledger.node(node)?.use.change(request, 1);
    return {
      own: own.size > 0 ? own : undefined,
      undo: () => {
        for (const { node, request } of taken) ledger.node(node)?.use.change(request, -1);
      },
    };
  }
}
