/** Finds what one workload needs beside its claims and its objects. Pure, and shared with the dashboard. */
import { controllerOf, type KubeObject, type PodSpec, type Volume } from '../meta/object.js';
import { stackAnnotations, stackOf } from '../stacks/stack-labels.js';
import { nameInAdvice } from '../text/advice-text.js';
import { isOfMachine, isWithin, normalizePath } from './host-paths.js';
import { BACKUP_ACCEPT_GAP, BACKUP_INCLUDE, BACKUP_METHOD } from './volume-backup.js';

export interface Need {
  readonly kind: 'HostPath' | 'Storage' | 'Image';
  /** A path, an address or an image. */
  readonly name: string;
  /** Such as `the host path /srv`. It is safe in advice. */
  readonly description: string;
  /** Where the containers have it. An annotation can name these too. */
  readonly mountPaths: readonly string[];
  readonly isReadOnly?: boolean;
  /** A host path that is to be backed up. */
  readonly isIncluded?: boolean;
}

const HOSTNAME_LABEL = 'kubernetes.io/hostname';

export const templateOf = ({ spec }: KubeObject): Partial<KubeObject> | undefined =>
  (spec?.jobTemplate?.spec ?? spec)?.template;

/** The object must have its `kind`. */
export function podSpecOf(object: KubeObject): PodSpec | undefined {
  const found = object.kind === 'Pod' ? object['spec'] : templateOf(object)?.['spec'];
  return Array.isArray(found?.containers) ? found : undefined;
}

/** The spec that the workload's pods get: a StatefulSet's claim templates replace the volumes of the same name. */
export function effectivePodSpecOf(workload: KubeObject): PodSpec | undefined {
  const spec = podSpecOf(workload);
  const templates: KubeObject[] = (workload.kind === 'StatefulSet' && workload['spec'].volumeClaimTemplates) || [];
  if (!spec || templates.length === 0) return spec;
  const claims = [...new Set(templates.map(({ metadata }) => metadata?.name))];
  const volumes = [
    ...(spec.volumes ?? []).filter(({ name }) => !claims.includes(name)),
    ...claims.map((name) => ({ name, persistentVolumeClaim: { claimName: `${name}-${workload.metadata.name}-0` } })),
  ];
  return { ...spec, volumes };
}

/** False for an object that another workload controls, and which that one stands for. */
export function isTopWorkload(object: Parameters<typeof controllerOf>[0]): boolean {
  return !/^(apps|batch)\/v1$/.test(controllerOf(object)?.apiVersion ?? '');
}

/** A node creates its mirror pods itself, so they prove no permission to mount anything. */
const isMirror = ({ metadata }: KubeObject): boolean =>
  metadata.annotations?.['kubernetes.io/config.mirror'] !== undefined;

/** The paths of the hostPath volumes, also of a pod's summary. */
export function hostPathsOf(workload: KubeObject): string[] {
  const volumes = isMirror(workload) ? [] : (effectivePodSpecOf(workload)?.volumes ?? []);
  return volumes.flatMap(({ hostPath }) => (hostPath ? normalizePath(hostPath.path) : []));
}

/** The values of an annotation on the object and on its pod template. */
export function settingsOf(object: KubeObject, key: string): string[] {
  const values = [object, templateOf(object)].map((one) => one?.metadata?.annotations?.[key] ?? '');
  return values.flatMap((value) => value.split(/[,\n]/)).flatMap((entry) => entry.trim() || []);
}

function isNamedBy(entry: string, { name, mountPaths }: Pick<Need, 'name' | 'mountPaths'>): boolean {
  return [name, ...mountPaths].includes(entry.startsWith('/') ? normalizePath(entry) : entry);
}

/** Whether the annotations of a workload, a volume or a namespace accept that no backup has it. */
export function acceptsGap(object: KubeObject, need: Pick<Need, 'name' | 'mountPaths' | 'isIncluded'>): boolean {
  // A built image gets another tag with each build.
  const isNamed = (entry: string) => isNamedBy(entry, need) || need.name.startsWith(`${entry}:`);
  return settingsOf(object, BACKUP_ACCEPT_GAP).some((entry) => (entry === '*' ? !need.isIncluded : isNamed(entry)));
}

/** The only node on which the pod can run, if it names one. */
export function pinnedNodeOf({ nodeName, nodeSelector, affinity }: PodSpec): string | undefined {
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const { matchFields = [], matchExpressions = [] } = terms.length === 1 ? terms[0]! : {};
  const pin = [...matchFields, ...matchExpressions].find(
    ({ key, operator, values }) =>
      ['metadata.name', HOSTNAME_LABEL].includes(key) && operator === 'In' && values?.length === 1,
  );
  return nodeName || nodeSelector?.[HOSTNAME_LABEL] || pin?.values?.[0];
}

function sourceOf({ hostPath, nfs, csi }: Volume): Pick<Need, 'kind' | 'name' | 'description'> | undefined {
  if (hostPath && !/Socket|CharDevice/.test(hostPath.type ?? '')) {
    const name = normalizePath(hostPath.path);
    return { kind: 'HostPath', name, description: `the host path ${nameInAdvice(name)}` };
  }
  if (nfs) {
    const name = `${nfs.server}:${nfs.path}`;
    return { kind: 'Storage', name, description: `the NFS share ${nameInAdvice(name)}` };
  }
  if (!csi) return undefined;
  const description = `an inline volume of the CSI driver ${nameInAdvice(csi.driver)}`;
  return { kind: 'Storage', name: csi.driver, description };
}

/** The mounts whose data is outside the pod and its claims. */
export function outsideMountsOf({ containers, initContainers = [], volumes = [] }: PodSpec): Need[] {
  const all = [...containers, ...initContainers].flatMap(({ volumeMounts = [] }) => volumeMounts);
  return volumes.flatMap((volume) => {
    const [source, mounts] = [sourceOf(volume), all.filter(({ name }) => name === volume.name)];
    if (!source || mounts.length === 0) return [];
    const isReadOnly = mounts.every(({ readOnly }) => readOnly) || (volume.nfs ?? volume.csi)?.readOnly === true;
    return { ...source, mountPaths: mounts.map(({ mountPath }) => mountPath), isReadOnly };
  });
}

/** The VOLUME paths of a stack's image that have no claim, and the anonymous volumes of several replicas. */
function anonymousVolumesOf(workload: KubeObject, { containers, volumes = [] }: PodSpec): Need[] {
  const mounts = containers[0]?.volumeMounts ?? [];
  const declared = workload.metadata.annotations?.[stackAnnotations.imageVolumes]?.split('\n').slice(1) ?? [];
  const unmounted = declared.filter((path) => !mounts.some(({ mountPath }) => mountPath === path));
  const ofReplicas = mounts.filter(({ name, readOnly, subPath }) => {
    const emptyDir = volumes.find((volume) => volume.name === name)?.emptyDir;
    // The hash tells them from volumes that a webhook has added.
    return emptyDir && !emptyDir.medium && !readOnly && !subPath && /-[0-9a-f]{8}$/.test(name);
  });
  return [...unmounted, ...ofReplicas.map(({ mountPath }) => mountPath)].map((name) => ({
    kind: 'Storage',
    name,
    description: `the anonymous volume ${nameInAdvice(name)}`,
    mountPaths: [],
  }));
}

function localImagesOf({ containers, initContainers = [] }: PodSpec): Need[] {
  return [...containers, ...initContainers]
    .filter(({ imagePullPolicy }) => imagePullPolicy === 'Never')
    .map(({ image = '' }) => ({
      kind: 'Image',
      name: image,
      description: `the image ${nameInAdvice(image)}`,
      mountPaths: [],
    }));
}

export const projectDirectoryOf = (workload: KubeObject): string | undefined =>
  workload.metadata.annotations?.[stackAnnotations.projectDirectory];

function isIncluded(workload: KubeObject, mount: Need): boolean {
  if (mount.kind !== 'HostPath') return false;
  if (settingsOf(workload, BACKUP_INCLUDE).some((entry) => isNamedBy(entry, mount))) return true;
  const project = stackOf(workload) && projectDirectoryOf(workload);
  return Boolean(project && !mount.isReadOnly && isWithin(normalizePath(project), mount.name));
}

/** The entries of `BACKUP_INCLUDE` that name no host path, and so would have no effect. */
function mistakesOf(workload: KubeObject, mounts: readonly Need[]): Need[] {
  return settingsOf(workload, BACKUP_INCLUDE)
    .filter((entry) => !mounts.some((mount) => mount.kind === 'HostPath' && isNamedBy(entry, mount)))
    .map((name) => ({
      kind: 'Storage',
      name,
      description: `${nameInAdvice(name)}, which ${BACKUP_INCLUDE} names but no hostPath volume mounts`,
      mountPaths: [],
    }));
}

/** The cluster's node services keep no data, unless an annotation says so. */
function isOfSystem(workload: KubeObject): boolean {
  const isNodeService = workload.kind === 'DaemonSet' && workload.metadata.namespace === 'kube-system';
  return isMirror(workload) || (isNodeService && settingsOf(workload, BACKUP_INCLUDE).length === 0);
}

/** Returns a read-only mount only if it is included, or pins a stack's service to its node. */
export function needsOf(workload: KubeObject): Need[] {
  const pod = effectivePodSpecOf(workload);
  if (!pod || isOfSystem(workload)) return [];
  const isStack = stackOf(workload) !== undefined;
  const mounts = outsideMountsOf(pod).map((mount) => ({ ...mount, isIncluded: isIncluded(workload, mount) }));
  const isNeeded = ({ kind, name, isReadOnly, isIncluded: isWanted }: Need): boolean => {
    if (kind !== 'HostPath') return !isReadOnly;
    return isWanted || (!isOfMachine(name) && (!isReadOnly || (isStack && pinnedNodeOf(pod) !== undefined)));
  };
  return [
    ...mounts.filter(isNeeded),
    ...mistakesOf(workload, mounts),
    ...(isStack ? anonymousVolumesOf(workload, pod) : []),
    ...localImagesOf(pod),
  ];
}

/** The method for the workload's host paths, as it is written. */
export const hostPathMethodOf = (workload: KubeObject): string => settingsOf(workload, BACKUP_METHOD)[0] ?? 'Pause';
