/** Finds the references of Ingresses that an apply breaks, and node ports that it reuses. Pure. */
import type { IIngressBackend, IIngressSpec } from '../../../schemas/api/networking-v1.js';
import { keyOfObject, type KubeObject, type Service } from '../../../schemas/meta/object.js';
import { idOf, INGRESS_CLASSES, type ObjectStep } from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { type Doubt, doubt } from '../model/doubts.js';

const INGRESSES = 'ingresses.networking.k8s.io';

function afterStep<T extends KubeObject>(
  before: Map<string, T>,
  { objects }: ObjectStep,
  kind: string,
): Map<string, T> {
  const applied = objects.filter((object): object is T => object.kind === kind);
  return new Map([...before, ...applied.map((object) => [keyOfObject(object), object] as const)]);
}

export function backendsOf(ingress: KubeObject): (IIngressBackend | undefined)[] {
  const { defaultBackend, rules } = (ingress['spec'] ?? {}) as IIngressSpec;
  return [defaultBackend, ...(rules ?? []).flatMap((rule) => rule?.http?.paths?.map((path) => path?.backend) ?? [])];
}

function describeBackend(
  ingress: KubeObject,
  backend: IIngressBackend | undefined,
  services: Map<string, Service>,
): string[] {
  // AWS's controller takes this port name to mean that the backend is an action in an annotation.
  if (!backend?.service || backend.service.port?.name === 'use-annotation') return [];
  const { name, port } = backend.service;
  const spec = services.get(`${ingress.metadata.namespace}/${name}`)?.spec;
  const subject = `Ingress ${keyOfObject(ingress)} sends requests to`;
  if (!spec) return [`${subject} Service ${name}, which does not exist`];
  const hasPort = spec.ports?.some((it) => (port?.name ? it.name === port.name : it.port === port?.number));
  if (hasPort || spec.type === 'ExternalName') return [];
  return [`${subject} the port ${port?.name || port?.number} of Service ${name}, which has no such port`];
}

function listBroken(ingresses: Map<string, KubeObject>, services: Map<string, Service>): Set<string> {
  const describeAll = (ingress: KubeObject) =>
    backendsOf(ingress).flatMap((it) => describeBackend(ingress, it, services));
  return new Set([...ingresses.values()].flatMap(describeAll));
}

/** Leaves out the backends that are broken already. */
export function findBrokenBackends(step: ObjectStep, initial: ClusterState): string[] {
  if (!initial.copy.objects['services']) return [];
  const [ingresses, services] = [initial.of(INGRESSES), initial.of<Service>('services')];
  const broken = listBroken(afterStep(ingresses, step, 'Ingress'), afterStep(services, step, 'Service'));
  const brokenBefore = listBroken(ingresses, services);
  return [...broken].filter((text) => !brokenBefore.has(text));
}

/** A controller may also serve a class without an object. */
export function findUnknownClasses(step: ObjectStep, initial: ClusterState): Doubt[] {
  if (!initial.copy.objects[INGRESS_CLASSES]) return [];
  const classes = afterStep(initial.of(INGRESS_CLASSES), step, 'IngressClass');
  const classOf = (ingress: KubeObject | undefined): string | undefined => ingress?.['spec']?.ingressClassName;
  return step.objects
    .filter((it) => it.kind === 'Ingress' && classOf(it) !== classOf(initial.of(INGRESSES).get(keyOfObject(it))))
    .filter((it) => classOf(it) !== undefined && !classes.has(classOf(it)!))
    .map((it) => doubt('object', idOf(it), `the IngressClass ${classOf(it)} of ${idOf(it)} does not exist`));
}

export function findUsedNodePorts(step: ObjectStep, initial: ClusterState): string[] {
  const services = new Map(initial.of<Service>('services'));
  const nodePortsOf = ({ spec }: Service): number[] => spec?.ports?.flatMap(({ nodePort }) => nodePort || []) ?? [];
  const problems: string[] = [];
  for (const service of step.objects.filter((object): object is Service => object.kind === 'Service')) {
    const key = keyOfObject(service);
    services.delete(key);
    const used = new Set([...services.values()].flatMap(nodePortsOf));
    const taken = nodePortsOf(service).find((port) => used.has(port));
    if (taken) problems.push(`Service ${key} is refused: its nodePort ${taken} is already allocated`);
    services.set(key, service);
  }
  return problems;
}
