/**
 * The storage objects of a trial, and a fake that provisions and binds volumes once the scheduler has selected a node.
 */
import { HOSTNAME } from '../../reference/model/cases/node-cases.js';
import { boundPair } from '../../reference/model/cases/volume-cases.js';
import { isBound } from '../../reference/model/claims.js';
import type { Claim, Cluster, CsiNode, StorageClass, Volume } from '../../reference/model/objects.js';
import type { FakeStore } from '../stage/controller-fakes.js';

const TYPES = {
  claims: 'persistentvolumeclaims',
  volumes: 'persistentvolumes',
  classes: 'storageclasses.storage.k8s.io',
  csiNodes: 'csinodes.storage.k8s.io',
} as const;
const SELECTED_NODE = 'volume.kubernetes.io/selected-node';

interface Kinds {
  claims: Claim;
  volumes: Volume;
  classes: StorageClass;
  csiNodes: CsiNode;
}

export class StorageProvisioner {
  #made = 0;

  constructor(private readonly store: FakeStore) {}

  put<K extends keyof Kinds>(kind: K, object: Kinds[K]): void {
    this.store.put(TYPES[kind], object);
  }

  all<K extends keyof Kinds>(kind: K): Kinds[K][] {
    return [...this.store.of(TYPES[kind]).values()] as unknown as Kinds[K][];
  }

  get facts(): Pick<Cluster, keyof Kinds> {
    const [claims, volumes] = [this.all('claims'), this.all('volumes')];
    return { claims, volumes, classes: this.all('classes'), csiNodes: this.all('csiNodes') };
  }

  /** Returns whether any claim was bound. */
  work(): boolean {
    const open = this.all('claims').filter((claim) => !isBound(claim));
    return open.filter((claim) => this.#serve(claim)).length > 0;
  }

  #serve(claim: Claim): boolean {
    const { uid } = claim.metadata;
    const node = claim.metadata.annotations?.[SELECTED_NODE];
    const volume =
      this.all('volumes').find(({ spec }) => spec.claimRef?.uid === uid) ?? (node && this.#make(claim, node));
    if (volume) this.bind(claim, volume);
    return Boolean(volume);
  }

  bind(claim: Claim, volume: Volume): void {
    const pair = boundPair(claim, volume);
    this.put('volumes', pair.volume);
    this.put('claims', pair.claim);
  }

  /** Creates a volume that only the selected node can reach, if that node has a hostname label. */
  #make({ spec }: Claim, node: string): Volume {
    const name = `made-${++this.#made}`;
    const host = this.store.of('nodes').get(node)?.metadata.labels?.[HOSTNAME];
    const terms = [{ matchExpressions: [{ key: HOSTNAME, operator: 'In', values: [host] }] }];
    return {
      metadata: { name, uid: `volume-${name}` },
      spec: {
        ...spec,
        capacity: { storage: String(spec.resources?.requests?.['storage'] ?? '1Gi') },
        csi: { driver: 'csi.example.com', volumeHandle: name },
        ...(host ? { nodeAffinity: { required: { nodeSelectorTerms: terms } } } : {}),
      },
    } as Volume;
  }
}
