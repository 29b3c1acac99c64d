/** Generates random StorageClasses, PersistentVolumes, claims and pod volumes that pass Kubernetes' API validation. */
import type { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import {
  type Claim,
  type CsiNode,
  type Mount,
  namespaceOf,
  type NodeSelectorTerm,
  type StorageClass,
  type Volume,
} from '../objects.js';
import { DISKS, HOSTNAME, ZONE, ZONES } from './node-cases.js';

const DRIVER = 'csi.example.com';
const NO_DRIVER = 'kubernetes.io/no-provisioner';

const CLASSES = [
  { name: 'at-once', provisioner: DRIVER, volumeBindingMode: 'Immediate' },
  { name: 'at-once-by-hand', provisioner: NO_DRIVER, volumeBindingMode: 'Immediate' },
  { name: 'waits', provisioner: DRIVER, volumeBindingMode: 'WaitForFirstConsumer' },
  { name: 'waits-by-hand', provisioner: NO_DRIVER, volumeBindingMode: 'WaitForFirstConsumer' },
] as const;

/** The names are fixed, because `randomVolume` uses them. Some classes provision only in certain zones. */
export function randomClasses(random: SeededRandom): StorageClass[] {
  return CLASSES.map(({ name, provisioner, volumeBindingMode }) => {
    const values = random.chance(0.5) ? [random.pick(ZONES)] : ZONES.slice(1);
    const allowedTopologies = [{ matchLabelExpressions: [{ key: ZONE, values }] }];
    return {
      metadata: { name, uid: `class-${name}` },
      provisioner,
      volumeBindingMode,
      ...(provisioner === DRIVER && random.chance(0.5) ? { allowedTopologies } : {}),
    };
  });
}

/** Volume limits are low, so that nodes reach them quickly. Some nodes have no limit. */
export const randomCsiNode = (random: SeededRandom, name: string): CsiNode => ({
  metadata: { name, uid: `csi-node-${name}` },
  spec: {
    drivers: [
      { name: DRIVER, nodeID: name, ...(random.chance(0.8) ? { allocatable: { count: random.between(1, 3) } } : {}) },
    ],
  },
});

const accessModes = (random: SeededRandom): string[] =>
  random.pick([
    ['ReadWriteOnce'],
    ['ReadWriteOnce'],
    ['ReadWriteOnce'],
    ['ReadWriteOnce', 'ReadOnlyMany'],
    ['ReadWriteOncePod'],
  ]);

const volumeMode = (random: SeededRandom): { volumeMode?: string } =>
  random.chance(0.3) ? { volumeMode: random.pick(['Filesystem', 'Filesystem', 'Block']) } : {};

const only = (key: string, values: readonly string[]) => ({
  nodeAffinity: {
    required: {
      nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values }] }] satisfies NodeSelectorTerm[],
    },
  },
});

type Place = Pick<Volume['spec'], 'csi' | 'hostPath' | 'local' | 'nodeAffinity'>;

/** Places a volume on a node's local disk, in a zone, or anywhere. */
function place(random: SeededRandom, name: string, nodes: readonly string[]): Place {
  if (random.chance(0.4)) return { local: { path: `/disks/${name}` }, ...only(HOSTNAME, [random.pick(nodes)]) };
  const csi = { driver: DRIVER, volumeHandle: `handle-${name}` };
  const source = random.chance(0.7) ? { csi } : { hostPath: { path: `/shared/${name}` } };
  return random.chance(0.4) ? { ...source, ...only(ZONE, [random.pick(ZONES)]) } : source;
}

function volumeLabels(random: SeededRandom): Record<string, string> {
  const labels: Record<string, string> = {};
  if (random.chance(0.4)) labels['disk'] = random.pick(DISKS);
  const key = random.chance(0.8) ? ZONE : 'failure-domain.beta.kubernetes.io/zone';
  if (random.chance(0.25)) labels[key] = random.chance(0.6) ? random.pick(ZONES) : ZONES.slice(1).join('__');
  return labels;
}

/** Sizes are irregular so that ties are rare: it is unspecified which of two equal volumes a claim gets. */
export function randomVolume(random: SeededRandom, name: string, nodes: readonly string[]): Volume {
  return {
    metadata: { name, uid: `volume-${name}`, labels: volumeLabels(random) },
    spec: {
      capacity: { storage: `${random.between(1024, 10_240)}Mi` },
      accessModes: accessModes(random),
      storageClassName: random.pick(CLASSES).name,
      ...volumeMode(random),
      ...place(random, name, nodes),
    },
    status: { phase: 'Available' },
  };
}

/** Prefers WaitForFirstConsumer classes, because a pod with an unbound Immediate claim reaches no further rules. */
function className(random: SeededRandom, classes: readonly StorageClass[]): string {
  const waiting = classes.filter(({ volumeBindingMode }) => volumeBindingMode === 'WaitForFirstConsumer');
  return random.pick(waiting.length > 0 && random.chance(0.7) ? waiting : classes).metadata.name;
}

export function randomClaim(
  random: SeededRandom,
  name: string,
  namespace: string,
  classes: readonly StorageClass[],
): Claim {
  return {
    metadata: { name, namespace, uid: `claim-${namespace}-${name}` },
    spec: {
      accessModes: accessModes(random),
      resources: { requests: { storage: `${random.pick([1, 1, 2, 5, 9])}Gi` } },
      storageClassName: className(random, classes),
      ...volumeMode(random),
      ...(random.chance(0.1) ? { selector: { matchLabels: { disk: random.pick(DISKS) } } } : {}),
    },
    status: { phase: 'Pending' },
  };
}

function inlineDisk(random: SeededRandom): Omit<Mount, 'name'> {
  const shared = random.pick(['a', 'b']);
  const access = random.chance(0.5) ? { readOnly: true } : {};
  return random.pick<Omit<Mount, 'name'>>([
    { gcePersistentDisk: { pdName: shared, ...access } },
    { awsElasticBlockStore: { volumeID: `vol-${shared}`, ...access } },
    { iscsi: { targetPortal: '10.0.0.9:3260', iqn: `iqn.2001-04.com.example:${shared}`, lun: 0, ...access } },
    { rbd: { monitors: [`10.0.0.${random.between(1, 2)}:6789`, '10.0.0.3:6789'], image: shared, ...access } },
  ]);
}

/** Generates one or two distinct claims, and sometimes an inline disk that other pods also use. */
export function randomMounts(random: SeededRandom, claimNames: readonly string[]): Mount[] {
  const picked = Array.from({ length: random.pick([1, 1, 2]) }, () => random.pick(claimNames));
  const mounts: Mount[] = [...new Set(claimNames.length > 0 ? picked : [])].map((claimName, i) => ({
    name: `claim${i}`,
    persistentVolumeClaim: { claimName },
  }));
  return random.chance(0.25) ? [...mounts, { name: 'disk', ...inlineDisk(random) }] : mounts;
}

/** Returns the claim and the volume as the volume controller leaves them after binding. */
export function boundPair(claim: Claim, volume: Volume): { readonly claim: Claim; readonly volume: Volume } {
  const { name, uid } = claim.metadata;
  const byController = { 'pv.kubernetes.io/bound-by-controller': 'yes' };
  const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace: namespaceOf(claim), name };
  const { accessModes: modes, capacity } = volume.spec;
  return {
    claim: {
      metadata: {
        ...claim.metadata,
        annotations: { ...claim.metadata.annotations, ...byController, 'pv.kubernetes.io/bind-completed': 'yes' },
      },
      spec: { ...claim.spec, volumeName: volume.metadata.name },
      status: { phase: 'Bound', accessModes: modes, capacity },
    },
    volume: {
      metadata: { ...volume.metadata, annotations: { ...volume.metadata.annotations, ...byController } },
      spec: { ...volume.spec, claimRef: { ...claimRef, ...(uid ? { uid } : {}) } },
      status: { phase: 'Bound' },
    },
  };
}
