/**
 * User operations in a namespace with quotas. It sends many writes at once, because only concurrent writes could exceed
 * a quota.
 */
import { QUOTA_NAMESPACE } from './quota-audit.js';
import type { SetWorld } from './set-user.js';
import type { SeededRandom } from '../../simulator/world/seeded-random.js';

const MERGE_PATCH = 'application/merge-patch+json';
const IN_NAMESPACE = `/api/v1/namespaces/${QUOTA_NAMESPACE}`;
const KINDS = { pods: 'Pod', configmaps: 'ConfigMap', services: 'Service' } as const;
const TYPES = ['pods', 'pods', 'configmaps', 'services'] as const;
const QUOTAS = ['compute', 'objects'] as const;

type Type = (typeof TYPES)[number];

export class QuotaUser {
  readonly actions: readonly (readonly [weight: number, action: () => Promise<void>])[] = [
    [10, () => this.#createMany()],
    [5, () => this.#deleteMany()],
    [4, () => this.#changeServices()],
    [2, () => this.#changeQuota()],
    [1, () => this.#replaceQuota()],
  ];

  constructor(
    private readonly world: SetWorld,
    private readonly random: SeededRandom,
  ) {}

  /**
   * Call this before any write to the namespace, and repeat it until it returns true, when the quotas have a status.
   */
  async setUp(): Promise<boolean> {
    const counted = [...this.world.current('resourcequotas').values()].filter(({ object }) => object?.['status']?.hard);
    if (counted.length === QUOTAS.length) return true;
    const body = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: QUOTA_NAMESPACE } };
    this.world.wrote('namespaces', await this.world.request('POST', '/api/v1/namespaces', body));
    for (const name of QUOTAS) await this.#createQuota(name);
    return false;
  }

  #hardOf(name: (typeof QUOTAS)[number]) {
    const { random } = this;
    if (name === 'compute') return { pods: String(random.between(2, 6)), 'requests.cpu': `${random.between(4, 12)}0m` };
    const count = () => String(random.between(2, 5));
    return { 'count/configmaps': count(), services: count(), 'services.nodeports': count() };
  }

  async #createQuota(name: (typeof QUOTAS)[number]): Promise<void> {
    await this.#post('resourcequotas', {
      kind: 'ResourceQuota',
      metadata: { name },
      spec: { hard: this.#hardOf(name) },
    });
  }

  async #changeQuota(): Promise<void> {
    const name = this.random.pick(QUOTAS);
    await this.#patch('resourcequotas', name, { hard: this.#hardOf(name) });
  }

  /** A new quota limits nothing until its status has been computed. */
  async #replaceQuota(): Promise<void> {
    const name = this.random.pick(QUOTAS);
    await this.world.request('DELETE', `${IN_NAMESPACE}/resourcequotas/${name}`);
    await this.#createQuota(name);
  }

  async #createMany(): Promise<void> {
    const type = this.random.pick(TYPES);
    const names = Array.from({ length: this.random.between(2, 8) }, () => `${type}-${this.random.between(1, 12)}`);
    await Promise.all(names.map((name) => this.#post(type, this.#object(type, name))));
  }

  #object(type: Type, name: string): object {
    const [kind, metadata] = [KINDS[type], { name }];
    if (type === 'services') return { kind, metadata, spec: this.#serviceSpec() };
    if (type === 'configmaps') return { kind, metadata };
    const ends = { 'simulated.troupe.dev/exit-after': this.random.pick(['500ms', '5s']) };
    const resources = { requests: { cpu: this.random.pick(['10m', '20m']), memory: '16Mi' } };
    const spec = {
      containers: [{ name: 'main', image: 'demo:1', resources }],
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 1,
    };
    return { kind, metadata: { name, ...(this.random.chance(0.5) && { annotations: ends }) }, spec };
  }

  #serviceSpec() {
    const ports = Array.from({ length: this.random.between(1, 2) }, (_, i) => ({ name: `p${i}`, port: 80 + i }));
    return { type: this.random.pick(['ClusterIP', 'NodePort']), ports };
  }

  #some(type: Type): readonly string[] {
    const there = [...this.world.current(type).values()].flatMap(({ object }) =>
      object?.metadata.namespace === QUOTA_NAMESPACE && object.metadata.name.startsWith(type)
        ? [object.metadata.name]
        : [],
    );
    return there.filter(() => this.random.chance(0.6));
  }

  async #deleteMany(): Promise<void> {
    const type = this.random.pick(TYPES);
    await Promise.all(this.#some(type).map((name) => this.world.request('DELETE', `${IN_NAMESPACE}/${type}/${name}`)));
  }

  /** Switches Services between ClusterIP and NodePort, which changes only the usage of node ports. */
  async #changeServices(): Promise<void> {
    await Promise.all(this.#some('services').map((name) => this.#patch('services', name, this.#serviceSpec())));
  }

  async #post(type: string, object: object): Promise<void> {
    const body = { apiVersion: 'v1', ...object };
    this.world.wrote(type, await this.world.request('POST', `${IN_NAMESPACE}/${type}`, body));
  }

  async #patch(type: string, name: string, spec: object): Promise<void> {
    const path = `${IN_NAMESPACE}/${type}/${name}`;
    this.world.wrote(type, await this.world.request('PATCH', path, { spec }, MERGE_PATCH));
  }
}
