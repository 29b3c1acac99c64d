/** A federated namespace: its objects run in members, and never at the hub. */
import type { Labels } from '../meta/label-selector.js';

/** On a Namespace, with the value `true` for members or `sites` for sites. It can be set only at creation, and never removed. */
export const FEDERATED_LABEL = 'troupe.dev/federated';
/** On a federated Namespace, a label selector that limits the members that its Placements can select. */
export const PERMITTED_CLUSTERS_ANNOTATION = 'troupe.dev/permitted-clusters';
/** An object stays at the hub. The value `false` instead sends one that has a controlling owner. */
export const HUB_ONLY_ANNOTATION = 'troupe.dev/hub-only';
/** With the value `true`, an object takes over the one of the same name that a member already has. */
export const ADOPT_ANNOTATION = 'troupe.dev/adopt';
/** With the value `true`, the hub stops managing an object, and the members keep theirs as their own. */
export const RELEASE_ANNOTATION = 'troupe.dev/release';
/** On a workload, unless the value is `false`: something in each member scales it, such as KEDA. */
export const MEMBER_SCALED_ANNOTATION = 'troupe.dev/member-scaled';

export const isFederated = (metadata: { readonly labels?: Labels | undefined } | undefined): boolean =>
  metadata?.labels?.[FEDERATED_LABEL] === 'true';

/** The workloads of such a namespace run once in each selected site. Its pods and other objects are the hub's own. */
export const isForSites = (metadata: { readonly labels?: Labels | undefined } | undefined): boolean =>
  metadata?.labels?.[FEDERATED_LABEL] === 'sites';

export const isReleased = (metadata: { readonly annotations?: Labels | undefined }): boolean =>
  metadata.annotations?.[RELEASE_ANNOTATION] === 'true';
