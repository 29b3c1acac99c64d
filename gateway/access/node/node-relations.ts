/**
 * Finds the objects related to a node: those that its pods reference, and the volumes and Secrets behind their claims.
 * The views are opened on first use.
 */
import type { View, Views, ViewSpec } from '../../../runtime/views/view.js';
import { LazyView } from './lazy-view.js';
import { MIRROR } from '../../../schemas/kinds/pod/pod-annotations.js';
import { podReferences } from '../../../schemas/kinds/pod/pod-references.js';
import { volumeSecrets } from '../../../schemas/kinds/storage/volume-secrets.js';
import type { ObjectKey, Pod } from '../../../schemas/meta/object.js';

interface BoundPod {
  readonly node: string;
  /** References in the form `Secret/shop/login`. */
  readonly references: readonly string[];
}

/** A mirror pod's references are ignored: the node creates the pod, and must not gain access through it. */
const PODS: ViewSpec<BoundPod> = {
  type: 'pods',
  concerns: (_key, fields) => Boolean(fields['spec.nodeName']),
  project: (object) => {
    const pod = object as Pod;
    const isMirror = pod.metadata.annotations?.[MIRROR] !== undefined;
    return { node: pod.spec.nodeName ?? '', references: isMirror ? [] : podReferences(pod) };
  },
  fallback: () => undefined,
  indexes: { node: ({ node }) => [node] },
};

interface ClaimedVolume {
  readonly claim: ObjectKey;
  readonly secrets: readonly string[];
}

const VOLUMES: ViewSpec<ClaimedVolume> = {
  type: 'persistentvolumes',
  project(volume) {
    const claim = volume['spec']?.claimRef;
    return claim && { claim: `${claim.namespace}/${claim.name}`, secrets: volumeSecrets(volume) };
  },
  fallback: () => undefined,
  indexes: { claim: ({ claim }) => [claim] },
};

const nodeNameView = (type: string): ViewSpec<string> => ({
  type,
  project: (object) => object['spec']?.nodeName,
  fallback: () => undefined,
});
const ATTACHMENTS = nodeNameView('volumeattachments.storage.k8s.io');
const SLICES = nodeNameView('resourceslices.resource.k8s.io');
const CERTIFICATE_REQUESTS = nodeNameView('podcertificaterequests.certificates.k8s.io');

const CLAIM = 'PersistentVolumeClaim/';

export type RelatedKind =
  | 'ConfigMap'
  | 'PersistentVolume'
  | 'PersistentVolumeClaim'
  | 'Pod'
  | 'PodCertificateRequest'
  | 'ResourceClaim'
  | 'ResourceSlice'
  | 'Secret'
  | 'ServiceAccount'
  | 'VolumeAttachment';

export class NodeRelations {
  readonly #pods = new LazyView(PODS);
  readonly #volumes = new LazyView(VOLUMES);
  readonly #attachments = new LazyView(ATTACHMENTS);
  readonly #slices = new LazyView(SLICES);
  readonly #certificateRequests = new LazyView(CERTIFICATE_REQUESTS);

  constructor(private readonly views: Views) {}

  /**
   * Synchronous once the views for `kind` are open. Takes time linear in the number of the node's pods. Rejects with
   * ServiceUnavailableError.
   */
  has(node: string, kind: RelatedKind, key: ObjectKey): boolean | Promise<boolean> {
    const { views } = this;
    if (kind === 'VolumeAttachment') return this.#attachments.in(views, (all) => all.get(key) === node);
    if (kind === 'ResourceSlice') return this.#slices.in(views, (all) => all.get(key) === node);
    if (kind === 'PodCertificateRequest') return this.#certificateRequests.in(views, (all) => all.get(key) === node);
    return this.#pods.in(views, (pods) => {
      if (kind === 'Pod') return pods.get(key)?.node === node;
      if (kind === 'PersistentVolume') return this.#volumes.in(views, (all) => claims(pods, node, all.get(key)?.claim));
      if (names(pods, node, `${kind}/${key}`)) return true;
      return kind === 'Secret' && this.#volumes.in(views, (volumes) => opensVolume(pods, volumes, node, key));
    });
  }
}

function names(pods: View<BoundPod>, node: string, reference: string): boolean {
  for (const { references } of pods.by('node', node)) if (references.includes(reference)) return true;
  return false;
}

const claims = (pods: View<BoundPod>, node: string, claim: ObjectKey | undefined): boolean =>
  claim !== undefined && names(pods, node, CLAIM + claim);

/** Searches from the node's pods instead of from the Secret, which all volumes of a driver may share. */
function opensVolume(pods: View<BoundPod>, volumes: View<ClaimedVolume>, node: string, secret: ObjectKey): boolean {
  for (const { references } of pods.by('node', node)) {
    for (const reference of references) {
      if (!reference.startsWith(CLAIM)) continue;
      for (const { secrets } of volumes.by('claim', reference.slice(CLAIM.length)))
        if (secrets.includes(secret)) return true;
    }
  }
  return false;
}
