/** Follows the ready endpoints of each port of the Services in the namespaces that a step changes. */
import { containsLabels } from '../../../schemas/meta/label-selector.js';
import { keyOfObject, type KubeObject, type Pod, type Service } from '../../../schemas/meta/object.js';
import type { ClusterState } from '../model/cluster-state.js';
import { containersOf, declaredPortsOf, portId, predictionOf } from '../model/templates.js';

/** Where a Service's port sends its traffic. */
export interface Route {
  readonly selector: Readonly<Record<string, string>>;
  /** Absent for a headless Service without ports. */
  readonly target: number | string | undefined;
  readonly protocol: string;
}

export interface ServicePort {
  readonly service: Service;
  /** Such as `80/TCP`, or empty for a headless Service without ports. */
  readonly port: string;
  /** Absent if the step adds the port. */
  readonly before: Route | undefined;
  /** Absent if the step removes the port. */
  now: Route | undefined;
  readonly servedBefore: readonly Pod[];
  /** The UIDs of the pods that serve it. */
  readonly endpoints: Set<string>;
  readonly timeline: [seconds: number, endpoints: number][];
}

/** The endpoints of other Services are not pods that Kubernetes selects. */
const selectsPods = ({ spec }: Service): boolean =>
  spec?.type !== 'ExternalName' && Object.keys(spec?.selector ?? {}).length > 0;

function routesOf({ spec }: Service): Map<string, Route> {
  const selector = spec?.selector ?? {};
  if (!spec?.ports?.length) return new Map([['', { selector, target: undefined, protocol: 'TCP' }]]);
  return new Map(
    spec.ports.map(({ port, targetPort = port, protocol = 'TCP' }) => [
      portId(port, protocol),
      { selector, target: targetPort, protocol },
    ]),
  );
}

function resolveTarget(pod: Pod, { target, protocol }: Route): string | undefined {
  if (typeof target === 'number') return portId(target, protocol);
  const named = containersOf(pod)
    .flatMap(({ ports }) => ports ?? [])
    .find((port) => port.name === target && (port.protocol ?? 'TCP') === protocol);
  return named && portId(named.containerPort, protocol);
}

export class ServicePorts {
  readonly #byNamespace = new Map<string, ServicePort[]>();
  /** `workload port`, for the undeclared ports that a Service used before the step. They are assumed to work. */
  readonly #usedUndeclared = new Set<string>();

  constructor(
    private readonly state: ClusterState,
    changed: readonly KubeObject[],
    private readonly seconds: () => number,
  ) {
    for (const { metadata } of changed) if (metadata.namespace) this.#byNamespace.set(metadata.namespace, []);
    for (const service of state.of<Service>('services').values()) {
      const ports = this.#byNamespace.get(service.metadata.namespace!);
      if (!ports || !selectsPods(service)) continue;
      for (const [port, route] of routesOf(service)) ports.push(this.#followExisting(service, port, route));
    }
  }

  get all(): ServicePort[] {
    return [...this.#byNamespace.values()].flat();
  }

  /** Returns the pods that the route selects, ready or not. */
  selected({ metadata }: Service, { selector }: Route): Pod[] {
    return [...this.state.of<Pod>('pods').values()].filter(
      (pod) => pod.metadata.namespace === metadata.namespace && containsLabels(selector, pod.metadata.labels),
    );
  }

  hasEndpoint(service: Service, route: Route): boolean {
    return this.selected(service, route).some((pod) => this.#serves(pod, route));
  }

  /** Whether only the absence of any declared port lets the pod count as an endpoint. */
  isAssumed(pod: Pod, route: Route): boolean {
    const port = resolveTarget(pod, route);
    return port !== undefined && !this.#isKnownToListen(pod, port);
  }

  recordPod(pod: Pod, isDeleted: boolean): void {
    for (const entry of this.#byNamespace.get(pod.metadata.namespace!) ?? []) {
      const isSelected = entry.now && containsLabels(entry.now.selector, pod.metadata.labels);
      if (!isDeleted && isSelected && this.#serves(pod, entry.now!)) entry.endpoints.add(pod.metadata.uid);
      else entry.endpoints.delete(pod.metadata.uid);
      this.#sample(entry);
    }
  }

  recordService(service: Service, isDeleted: boolean): void {
    const namespace = service.metadata.namespace!;
    const all = this.#byNamespace.get(namespace)!;
    const own = all.filter((entry) => keyOfObject(entry.service) === keyOfObject(service));
    if (!isDeleted && !selectsPods(service)) {
      const others = all.filter((entry) => !own.includes(entry));
      return void this.#byNamespace.set(namespace, others);
    }
    const routes = isDeleted ? new Map<string, Route>() : routesOf(service);
    const added = [...routes.keys()].filter((port) => !own.some((entry) => entry.port === port));
    const entries = added.map((port) => followNew(service, port));
    all.push(...entries);
    for (const entry of [...own, ...entries]) this.#reroute(entry, routes.get(entry.port));
  }

  #followExisting(service: Service, port: string, route: Route): ServicePort {
    const pods = this.selected(service, route);
    for (const pod of pods) {
      const target = resolveTarget(pod, route);
      if (target && !declaredPortsOf(pod).includes(target)) this.#usedUndeclared.add(this.#useOf(pod, target));
    }
    const servedBefore = pods.filter((pod) => this.#serves(pod, route));
    const endpoints = new Set(servedBefore.map(({ metadata }) => metadata.uid));
    return { service, port, before: route, now: route, servedBefore, endpoints, timeline: [[0, endpoints.size]] };
  }

  #reroute(entry: ServicePort, route: Route | undefined): void {
    entry.now = route;
    entry.endpoints.clear();
    for (const pod of route ? this.selected(entry.service, route) : [])
      if (this.#serves(pod, route!)) entry.endpoints.add(pod.metadata.uid);
    this.#sample(entry);
  }

  #sample({ timeline, endpoints }: ServicePort): void {
    if (timeline.at(-1)![1] !== endpoints.size) timeline.push([this.seconds(), endpoints.size]);
  }

  /** A pod that declares ports is taken to listen on no others. */
  #serves(pod: Pod, route: Route): boolean {
    if (!this.state.isServing(pod)) return false;
    if (route.target === undefined) return true;
    const port = resolveTarget(pod, route);
    if (!port || predictionOf(pod)?.closedPorts.includes(port)) return false;
    return this.#isKnownToListen(pod, port) || declaredPortsOf(pod).length === 0;
  }

  #isKnownToListen(pod: Pod, port: string): boolean {
    const open = [...declaredPortsOf(pod), ...(predictionOf(pod)?.openPorts ?? [])];
    return open.includes(port) || this.#usedUndeclared.has(this.#useOf(pod, port));
  }

  #useOf({ metadata }: Pod, port: string): string {
    return `${this.state.workloads.byUid.get(metadata.uid)!.id} ${port}`;
  }
}

function followNew(service: Service, port: string): ServicePort {
  const empty = { before: undefined, now: undefined, servedBefore: [], endpoints: new Set<string>() };
  return { service, port, ...empty, timeline: [[0, 0]] };
}
