/** Random user operations on ReplicationControllers, and on autoscalers for these and for other users' workloads. */
import type { SetWorld } from './set-user.js';
import type { SeededRandom } from '../../simulator/world/seeded-random.js';

const MERGE_PATCH = 'application/merge-patch+json';
const AUTOSCALERS = 'horizontalpodautoscalers.autoscaling';
const LEGACY = 'legacy';
/** An autoscaler has the name of its target, which is also the label `app` of the target's pods. */
export const scaledTargets = [
  { type: 'replicationcontrollers', apiVersion: 'v1', kind: 'ReplicationController', name: LEGACY },
  { type: 'deployments.apps', apiVersion: 'apps/v1', kind: 'Deployment', name: 'api' },
  { type: 'statefulsets.apps', apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' },
] as const;

/**
 * A simulated pod uses 30 to 80% of its request, so these utilization targets drive a workload to its maximum or
 * minimum replicas.
 */
export const aimPercent = { exceeded: 10, neverReached: 1_000 } as const;

export class ScalerUser {
  readonly actions: readonly (readonly [weight: number, action: () => Promise<void>])[] = [
    [4, () => this.#createController()],
    [3, () => this.#scaleController()],
    [1, () => this.#deleteController()],
    [4, () => this.#createAutoscaler()],
    [2, () => this.#changeAutoscaler()],
    [1, () => this.#deleteAutoscaler()],
  ];

  constructor(
    private readonly world: SetWorld,
    private readonly random: SeededRandom,
  ) {}

  #controllers(): string {
    return `/api/v1/namespaces/${this.random.pick(this.world.namespaces)}/replicationcontrollers`;
  }

  #autoscalers(namespace = this.random.pick(this.world.namespaces)): string {
    return `/apis/autoscaling/v2/namespaces/${namespace}/horizontalpodautoscalers`;
  }

  async #createController(): Promise<void> {
    const labels = { app: LEGACY };
    const containers = [{ name: 'main', image: 'demo:1', resources: { requests: { cpu: '50m', memory: '16Mi' } } }];
    const terminationGracePeriodSeconds = this.random.pick([0, 1, 5]);
    const template = { metadata: { labels }, spec: { containers, terminationGracePeriodSeconds } };
    const spec = { replicas: this.random.between(0, 3), selector: labels, template };
    const body = { apiVersion: 'v1', kind: 'ReplicationController', metadata: { name: LEGACY }, spec };
    this.world.wrote('replicationcontrollers', await this.world.request('POST', this.#controllers(), body));
  }

  async #scaleController(): Promise<void> {
    const patch = { spec: { replicas: this.random.between(0, 5) } };
    await this.world.request('PATCH', `${this.#controllers()}/${LEGACY}/scale`, patch, MERGE_PATCH);
  }

  async #deleteController(): Promise<void> {
    const propagationPolicy = this.random.pick(['Background', 'Foreground', 'Orphan']);
    const body = { apiVersion: 'v1', kind: 'DeleteOptions', propagationPolicy };
    await this.world.request('DELETE', `${this.#controllers()}/${LEGACY}`, body);
  }

  #aims() {
    const target = { type: 'Utilization', averageUtilization: this.random.pick(Object.values(aimPercent)) };
    return {
      minReplicas: this.random.between(1, 2),
      maxReplicas: this.random.between(2, 4),
      metrics: [{ type: 'Resource', resource: { name: this.random.pick(['cpu', 'memory']), target } }],
      // The default scale-down window of five minutes would outlast the recovery phase.
      behavior: { scaleDown: { stabilizationWindowSeconds: this.random.pick([0, 20]) } },
    };
  }

  /** Usually picks a target that exists. */
  async #createAutoscaler(): Promise<void> {
    const all = this.world.namespaces.flatMap((namespace) => scaledTargets.map((target) => ({ namespace, ...target })));
    const present = all.filter(({ type, namespace, name }) => this.world.current(type).has(`${namespace}/${name}`));
    const { namespace, apiVersion, kind, name } = this.random.pick(
      present.length > 0 && this.random.chance(0.8) ? present : all,
    );
    const scaleTargetRef = { apiVersion, kind, name };
    const [metadata, spec] = [{ name }, { scaleTargetRef, ...this.#aims() }];
    const body = { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata, spec };
    this.world.wrote(AUTOSCALERS, await this.world.request('POST', this.#autoscalers(namespace), body));
  }

  async #changeAutoscaler(): Promise<void> {
    const path = `${this.#autoscalers()}/${this.random.pick(scaledTargets).name}`;
    this.world.wrote(AUTOSCALERS, await this.world.request('PATCH', path, { spec: this.#aims() }, MERGE_PATCH));
  }

  async #deleteAutoscaler(): Promise<void> {
    await this.world.request('DELETE', `${this.#autoscalers()}/${this.random.pick(scaledTargets).name}`);
  }
}
