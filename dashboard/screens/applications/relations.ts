/** Finds the objects that route to a workload and those that it mounts. */
import type { Problem } from '../../../schemas/problems/problem.js';
import { referencedConfig } from '../../../schemas/kinds/pod/pod-config-references.js';
import { containsLabels } from '../../../schemas/meta/label-selector.js';
import type { KubeObject, Pod, Service } from '../../../schemas/meta/object.js';
import type { RouteRow } from '../network/routes.js';
import { podTemplateOf } from '../rollouts/workload.js';
import { hasAllPorts } from '../../../schemas/stacks/service-address.js';

export interface Relation {
  readonly kind: string;
  readonly name: string;
  readonly details: readonly string[];
}

/** A problem of a Service or a route has the UIDs of the workloads behind it. */
export type ApplicationProblem = Problem & { readonly behind?: readonly string[] };

interface TrafficObjects {
  readonly workloads: readonly KubeObject[];
  readonly services: readonly Service[];
  readonly routes: readonly RouteRow[];
}

export const HTTP_ROUTES = { group: 'gateway.networking.k8s.io', version: 'v1', plural: 'httproutes' };
export const TRAFFIC_KINDS: readonly string[] = ['Service', 'Ingress', 'HTTPRoute'];

/** Gives each problem of a Service or a route the workloads that its requests are meant for. */
export function attributeProblems(problems: readonly Problem[], objects: TrafficObjects): ApplicationProblem[] {
  const workloads = Map.groupBy(objects.workloads, ({ metadata }) => metadata.namespace);
  return problems.map((problem) => {
    const { kind, namespace, name } = problem.owner;
    if (!TRAFFIC_KINDS.includes(kind)) return problem;
    const routes = objects.routes.filter(
      (row) => row.kind === kind && row.source.namespace === namespace && row.source.name === name,
    );
    const names = kind === 'Service' ? [name] : routes.flatMap(({ backends }) => backends.map(serviceNameIn));
    const services = objects.services.filter(
      ({ metadata }) => metadata.namespace === namespace && names.includes(metadata.name),
    );
    const behind = (workloads.get(namespace) ?? []).filter((workload) => servicesOf(workload, services).length > 0);
    return { ...problem, behind: behind.map(({ metadata }) => metadata.uid) };
  });
}

/** A backend is written as `web:80`. */
const serviceNameIn = (backend: string): string => backend.split(':')[0]!;

/** A Service without a selector selects nothing. */
export function servicesOf(workload: KubeObject, services: readonly Service[]): Relation[] {
  const labels = podTemplateOf(workload).metadata?.labels;
  return services
    .filter(({ spec }) => Object.keys(spec?.selector ?? {}).length > 0 && containsLabels(spec?.selector, labels))
    .map(({ metadata, spec = {} }) => {
      const ports = (spec.ports ?? []).map(({ port }) => `:${port}`).join(' ');
      return {
        kind: 'Service',
        name: metadata.name,
        details: [
          hasAllPorts(metadata)
            ? 'ClusterIP, all ports'
            : `${spec.clusterIP === 'None' ? 'Headless' : spec.type} ${ports}`,
        ],
      };
    });
}

/** The Ingresses and HTTPRoutes that have one of the Services as a backend. */
export function routesTo(services: readonly Relation[], rows: readonly RouteRow[]): Relation[] {
  const own = rows.filter(({ backends }) =>
    backends.some((backend) => services.some(({ name }) => name === serviceNameIn(backend))),
  );
  return [...Map.groupBy(own, ({ kind, source }) => `${kind}/${source.name}`).values()].map((group) => ({
    kind: group[0]!.kind,
    name: group[0]!.source.name,
    details: group.map(({ host, path }) => host + path || 'Default backend'),
  }));
}

/** The ConfigMaps, Secrets and claims that the pod template names. */
export function mountsOf(workload: KubeObject): Relation[] {
  const { spec = { containers: [] } } = podTemplateOf(workload);
  const config = [...referencedConfig({ metadata: workload.metadata, spec } as Pod)].map((key) => key.split('/'));
  const claims = (spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
  return [
    ...config.map(([kind, , name]) => ({ kind: kind!, name: name!, details: [] })),
    ...[...new Set(claims)].map((name) => ({ kind: 'PersistentVolumeClaim', name, details: [] })),
  ];
}

/** The node's directories and files that the containers mount, as `/srv/data → /data`. */
export function bindMountsOf(workload: KubeObject): string[] {
  const { containers = [], volumes = [] } = podTemplateOf(workload).spec ?? {};
  const mounts = containers.flatMap(({ volumeMounts = [] }) => volumeMounts);
  const texts = mounts.flatMap(({ name, mountPath, subPath, readOnly }) => {
    const path = volumes.find((volume) => volume.name === name)?.hostPath?.path;
    return path ? `${path}${subPath ? `/${subPath}` : ''} → ${mountPath}${readOnly ? ' (read-only)' : ''}` : [];
  });
  return [...new Set(texts)];
}
