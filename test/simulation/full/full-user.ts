/** A user who performs random operations through any gateway, and checks that acknowledged writes exist. */
import { sleep } from '../../../runtime/process/clock.js';
import type { KubeObject, Pod } from '../../../schemas/meta/object.js';
import type { Answer } from '../api-client.js';
import { JobUser } from '../job-user.js';
import { QuotaUser } from '../quota-user.js';
import { ScalerUser } from '../scaler-user.js';
import { SetUser } from '../set-user.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';
import type { FullAudit } from './full-audit.js';
import type { FullGateway } from './full-gateway.js';

const MERGE_PATCH = 'application/merge-patch+json';
const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';
const PODS = '/api/v1/namespaces/default/pods';
const DEPLOYMENT_NAMES = ['web', 'api', 'worker'];

export class FullUser {
  readonly #random: SeededRandom;
  readonly #life: SimProcess;
  readonly #sizes: readonly number[];
  readonly #actions: readonly (readonly [weight: number, act: () => Promise<void>])[] = [
    [8, () => this.createDeployment()],
    [10, () => this.scale(this.#deployment(), this.#random.between(0, 5))],
    [3, () => this.#roll()],
    [2, () => this.#deleteDeployment()],
    [7, () => this.#createPod()],
    [7, () => this.#deletePod()],
    [2, () => this.#cordon()],
    [1, () => this.#bindByHand()],
    [2, () => this.#changeRuntimeClass()],
  ];
  readonly #sets: SetUser;
  readonly #scalers: ScalerUser;
  readonly #jobs: JobUser;
  readonly quotas: QuotaUser;
  #serial = 0;

  constructor(
    name: string,
    private readonly world: World,
    private readonly audit: FullAudit,
    private readonly gateways: readonly FullGateway[],
    private readonly nodes: () => readonly string[],
  ) {
    this.#random = world.random(name);
    const sets = {
      request: this.request.bind(this),
      wrote: (type: string, answer: Answer) => this.#answered(type, answer),
      deletes: (uid: string) => audit.batch.deletes(uid),
      current: (type: string) => audit.history.current(type),
      namespaces: ['default'],
    };
    this.#sets = new SetUser(sets, this.#random);
    this.#scalers = new ScalerUser(sets, this.#random);
    this.#jobs = new JobUser(sets, this.#random);
    this.quotas = new QuotaUser(sets, this.#random);
    this.#life = world.life(name);
    this.#sizes = world.random('sizes').chance(0.3) ? [500, 1_000, 1_900] : [50, 100, 300, 700];
  }

  async run(isOn: () => boolean): Promise<void> {
    while (isOn()) {
      await sleep(this.#life.clock, this.#random.next() * this.#random.pick([200, 1_500, 5_000]));
      // Jobs have triple weight: bugs in counting their finished pods need a host change at just the right moment.
      const users = [this.#sets, this.#scalers, this.#jobs, this.#jobs, this.#jobs, this.quotas];
      const actions = [...this.#actions, ...users.flatMap((user) => user.actions)];
      const total = actions.reduce((sum, [weight]) => sum + weight, 0);
      let left = this.#random.next() * total;
      const [, act] = actions.find(([weight]) => (left -= weight) < 0)!;
      await act();
    }
  }

  async request(method: string, target: string, body?: object, contentType?: string): Promise<Answer> {
    const ready = this.gateways.filter(({ isReady }) => isReady);
    if (ready.length === 0) {
      await sleep(this.#life.clock, 500);
      return { kind: 'refused' };
    }
    return this.#random.pick(ready).request(method, target, body, contentType);
  }

  async #write(type: string, method: string, target: string, body: object, contentType?: string): Promise<void> {
    this.#answered(type, await this.request(method, target, body, contentType));
  }

  #answered(type: string, answer: Answer): void {
    if (answer.kind !== 'answered') return;
    const { code, body: object } = answer;
    if (code === 200 || code === 201) this.#acknowledged(type, object);
    else if (code === 400 || code === 422 || code === 500)
      this.world.broken('valid requests are not rejected', `${type}: ${JSON.stringify(object)}`);
  }

  #acknowledged(type: string, { metadata }: KubeObject): void {
    const { resourceVersion } = metadata;
    if (!this.audit.at(type, resourceVersion) && !this.audit.wasLost(type, resourceVersion))
      this.world.broken('nothing acknowledged is lost', `${type} ${metadata.name} ${resourceVersion}`);
  }

  #deployment(): string {
    return this.#random.pick(DEPLOYMENT_NAMES);
  }

  async createDeployment(name = this.#deployment(), replicas = this.#random.between(1, 5)): Promise<void> {
    const body = {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: {
        replicas,
        selector: { matchLabels: { app: name } },
        strategy: this.#random.chance(0.2) ? { type: 'Recreate' } : {},
        template: { metadata: { labels: { app: name } }, spec: this.#podSpec() },
      },
    };
    await this.#write('deployments.apps', 'POST', DEPLOYMENTS, body);
  }

  async scale(name: string, replicas: number): Promise<void> {
    await this.#write('deployments.apps', 'PATCH', `${DEPLOYMENTS}/${name}`, { spec: { replicas } }, MERGE_PATCH);
  }

  async #roll(): Promise<void> {
    const patch = { spec: { template: { metadata: { annotations: { rolled: `${++this.#serial}` } } } } };
    await this.#write('deployments.apps', 'PATCH', `${DEPLOYMENTS}/${this.#deployment()}`, patch, MERGE_PATCH);
  }

  async #deleteDeployment(): Promise<void> {
    await this.request('DELETE', `${DEPLOYMENTS}/${this.#deployment()}`);
  }

  #podSpec() {
    const requests = { cpu: `${this.#random.pick(this.#sizes)}m`, memory: `${this.#random.pick([64, 128, 512])}Mi` };
    const seconds = this.#random.chance(0.2) ? 3 : undefined;
    const tolerations = ['unreachable', 'not-ready'].map((key) => ({
      key: `node.kubernetes.io/${key}`,
      operator: 'Exists',
      effect: 'NoExecute',
      tolerationSeconds: seconds,
    }));
    return {
      containers: [{ name: 'main', image: 'demo:1', resources: { requests } }],
      terminationGracePeriodSeconds: this.#random.pick([0, 1, 5]),
      ...(seconds === undefined ? {} : { tolerations }),
    };
  }

  async #createPod(): Promise<void> {
    const metadata = { name: `pod-${this.#random.between(1, 6)}`, labels: { app: 'bare' } };
    await this.#write('pods', 'POST', PODS, { apiVersion: 'v1', kind: 'Pod', metadata, spec: this.#podSpec() });
  }

  async #deletePod(): Promise<void> {
    const pods = [...this.audit.history.current('pods').values()];
    if (pods.length === 0) return;
    const { metadata } = this.#random.pick(pods).object as Pod;
    const options = this.#random.chance(0.3) ? { gracePeriodSeconds: 0 } : { preconditions: { uid: metadata.uid } };
    if ('gracePeriodSeconds' in options) this.audit.places.force(metadata.uid);
    await this.request('DELETE', `${PODS}/${metadata.name}`, {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      ...options,
    });
  }

  async #cordon(): Promise<void> {
    const node = this.#random.pick(this.nodes());
    const unschedulable = this.#random.chance(0.4) ? true : null;
    await this.#write('nodes', 'PATCH', `/api/v1/nodes/${node}`, { spec: { unschedulable } }, MERGE_PATCH);
  }

  /** Changes a RuntimeClass, which every agent must receive. */
  async #changeRuntimeClass(): Promise<void> {
    const name = this.#random.pick(['fast', 'safe']);
    const path = '/apis/node.k8s.io/v1/runtimeclasses';
    if (this.#random.chance(0.4)) return void (await this.request('DELETE', `${path}/${name}`));
    const handler = this.#random.pick(['runc', 'runsc', 'kata']);
    const body = { apiVersion: 'node.k8s.io/v1', kind: 'RuntimeClass', metadata: { name }, handler };
    await this.#write('runtimeclasses.node.k8s.io', 'POST', path, body);
  }

  /** Binds a pod as a third-party scheduler would, which results in an award to the chosen node. */
  async #bindByHand(): Promise<void> {
    const pods = [...this.audit.history.current('pods').values()].filter(
      ({ object }) => !(object as Pod).spec.nodeName,
    );
    if (pods.length === 0) return;
    const { name, namespace, uid } = this.#random.pick(pods).object!.metadata;
    const target = { apiVersion: 'v1', kind: 'Node', name: this.#random.pick(this.nodes()) };
    const body = { apiVersion: 'v1', kind: 'Binding', metadata: { name, namespace, uid }, target };
    await this.request('POST', `${PODS}/${name}/binding`, body);
  }

  /** Creates small pods concurrently, and returns their names as soon as the first is acknowledged. */
  async burst(count: number): Promise<string[]> {
    const names = Array.from({ length: count }, () => `burst-${++this.#serial}`);
    const resources = { requests: { cpu: '20m', memory: '16Mi' } };
    const spec = { containers: [{ name: 'main', image: 'demo:1', resources }], terminationGracePeriodSeconds: 0 };
    const create = (name: string) =>
      this.#write('pods', 'POST', PODS, { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
    await Promise.race(names.map(create));
    return names;
  }

  async delete(pods: readonly string[]): Promise<void> {
    for (const name of pods) await this.request('DELETE', `${PODS}/${name}`);
  }

  /** Scales a Deployment to zero, which frees capacity that pending pods may be waiting for. */
  async makeRoom(): Promise<void> {
    const deployments = [...this.audit.history.current('deployments.apps').values()];
    if (deployments.length > 0) await this.scale(this.#random.pick(deployments).object!.metadata.name, 0);
  }

  /** Repairs workloads and uncordons nodes. Returns true once nothing is left to repair. */
  async repair(): Promise<boolean> {
    const areMended = (await this.#sets.mend()) && (await this.#jobs.mend());
    const cordoned = [...this.audit.history.current('nodes').values()].filter(
      ({ object }) => object!['spec']?.unschedulable,
    );
    for (const { object } of cordoned)
      await this.request(
        'PATCH',
        `/api/v1/nodes/${object!.metadata.name}`,
        { spec: { unschedulable: null } },
        MERGE_PATCH,
      );
    return areMended && cordoned.length === 0;
  }
}
