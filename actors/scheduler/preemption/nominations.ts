/** Places that are kept for pods which wait for their victims to go: they count as taken for pods of the same or a lower priority. */
import type { KubeObject, ObjectKey, Pod } from '../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../schemas/meta/pod-phase.js';
import type { CallForBids, PodRequest } from '../../../schemas/messages/auction.js';
import type { Written } from '../../../schemas/messages/resource.js';
import type { ResourceClient } from '../../../runtime/admission/resource-client.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import { podRequestOf } from '../facts/pod-request.js';

export interface NominatedPod {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly node: string;
  readonly priority: number;
  readonly request: PodRequest;
}

/** Index: `node`. */
export const nominatedPodsView: ViewSpec<NominatedPod> = {
  type: 'pods',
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

/** Writes down which node is kept for a pod that waits; undefined: none. Repeatable. */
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
  /** Its place is taken already. */
  has(uid: string): boolean;
  node(name: string): { readonly use: { change(request: PodRequest, sign: 1 | -1): void } } | undefined;
}

export interface AppliedNominations {
  /** Nodes that are kept for the pods of the call themselves. */
  readonly own: ReadonlySet<string> | undefined;
  undo(): void;
}

const NOTHING: AppliedNominations = { own: undefined, undo: () => {} };

export class Nominations {
  constructor(private readonly nominated: View<NominatedPod>) {}

  /** Counts as taken what is kept from the pods of a call, and the places of the others of their group, until it is undone. */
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
