/** The objects that an object names in its own fields. Pure. Custom resources can have anything in these fields. */
import type { KubeObject, PodSpec } from '../../schemas/meta/object.js';
import { type ObjectRef, refOf } from '../shell/details.js';

export interface Reference {
  readonly label: string;
  readonly to: ObjectRef;
}

type Named = readonly [label: string, resource: string, name: unknown, namespace?: string];

export const itemsOf = <T>(list: readonly T[] | undefined): NonNullable<T>[] =>
  Array.isArray(list) ? list.filter((item) => typeof item === 'object' && item !== null) : [];

/** The spec of a pod, or of a workload's pod template. */
export function podSpecOf({ spec }: KubeObject): PodSpec | undefined {
  return [spec, spec?.template?.spec, spec?.jobTemplate?.spec?.template?.spec].find((each) =>
    Array.isArray(each?.containers),
  );
}

function ofPodSpec(spec: PodSpec): Named[] {
  const containers = [...itemsOf(spec.initContainers), ...itemsOf(spec.containers)];
  const volumes = itemsOf(spec.volumes);
  const projected = volumes.flatMap((volume) => itemsOf(volume.projected?.sources));
  const envFrom = containers.flatMap((container) => itemsOf(container.envFrom));
  const env = containers.flatMap((container) => itemsOf(container.env)).map(({ valueFrom }) => valueFrom);
  const configMaps = [
    ...[...volumes, ...projected].map((each) => each.configMap),
    ...envFrom.map((each) => each.configMapRef),
    ...env.map((each) => each?.configMapKeyRef),
  ];
  const secrets = [
    ...projected.map((each) => each.secret),
    ...envFrom.map((each) => each.secretRef),
    ...env.map((each) => each?.secretKeyRef),
    ...itemsOf(spec.imagePullSecrets),
  ];
  return [
    ['Node', 'nodes', spec.nodeName],
    ['Service account', 'serviceaccounts', spec.serviceAccountName],
    ...configMaps.map((each): Named => ['ConfigMaps', 'configmaps', each?.name]),
    ...secrets.map((each): Named => ['Secrets', 'secrets', each?.name]),
    ...volumes.map(({ secret }): Named => ['Secrets', 'secrets', secret?.secretName]),
    ...volumes.map(
      ({ persistentVolumeClaim }): Named => ['Claims', 'persistentvolumeclaims', persistentVolumeClaim?.claimName],
    ),
  ];
}

interface Backend {
  readonly apiVersion?: unknown;
  readonly apiGroup?: unknown;
  readonly group?: unknown;
  readonly name?: string;
  readonly kind?: string;
  readonly namespace?: string;
  readonly service?: { readonly name?: string };
}
interface Rule {
  readonly http?: { readonly paths?: { backend?: Backend }[] };
  readonly backendRefs?: Backend[];
}

/** Several API groups can have a kind of the same name. References have three ways to give the group. */
function resourceNamedBy({ kind, apiVersion, apiGroup, group = apiGroup }: Backend, defaultKind: string): string {
  const name = String(kind ?? defaultKind);
  if (typeof apiVersion === 'string') return refOf({ apiVersion, kind: name }).resource;
  return typeof group === 'string' && group !== '' ? `${name}.${group}` : name;
}

function ofOtherKinds({ spec, roleRef, subjects, involvedObject }: KubeObject): Named[] {
  const rules = itemsOf<Rule>(spec?.rules);
  const ingressBackends = [
    spec?.defaultBackend,
    ...rules.flatMap(({ http }) => itemsOf(http?.paths)).map(({ backend }) => backend),
  ];
  const typed = (label: string, ref: Backend | undefined, kind = ''): Named => [
    label,
    resourceNamedBy(ref ?? {}, kind),
    ref?.name,
    ref?.namespace,
  ];
  return [
    ...ingressBackends.map((backend): Named => ['Services', 'services', backend?.service?.name]),
    ...rules.flatMap(({ backendRefs }) => itemsOf(backendRefs)).map((ref) => typed('Backends', ref, 'services')),
    ...itemsOf<Backend>(spec?.parentRefs).map((ref) => typed('Gateways', ref, 'Gateway')),
    ...itemsOf<{ secretName?: string }>(spec?.tls).map(({ secretName }): Named => ['Secrets', 'secrets', secretName]),
    ...itemsOf<Backend>(subjects)
      .filter(({ kind }) => kind === 'ServiceAccount')
      .map((ref) => typed('Service accounts', ref)),
    ['Volume', 'persistentvolumes', spec?.volumeName],
    ['Storage class', 'storageclasses', spec?.storageClassName],
    typed('Claim', spec?.claimRef, 'persistentvolumeclaims'),
    typed('Scales', spec?.scaleTargetRef),
    typed('Role', roleRef),
    typed('About', involvedObject),
  ];
}

export function referencesOf(object: KubeObject): Reference[] {
  const podSpec = podSpecOf(object);
  const references = (podSpec ? ofPodSpec(podSpec) : ofOtherKinds(object))
    .filter(([, , name]) => typeof name === 'string' && name !== '')
    .map(([label, resource, name, namespace = object.metadata.namespace]) => ({
      label,
      to: { resource, namespace, name: name as string },
    }));
  return [...new Map(references.map((reference) => [JSON.stringify(reference), reference])).values()];
}
