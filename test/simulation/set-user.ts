/** Random user operations on StatefulSets and DaemonSets. Some pod templates cannot start until a user fixes them. */
import type { KubeObject } from '../../schemas/meta/object.js';
import type { Answer } from './api-client.js';
import type { SeededRandom } from '../../simulator/world/seeded-random.js';

const MERGE_PATCH = 'application/merge-patch+json';
const GOOD = 'demo:1';
/** An image that the simulated nodes cannot pull. */
const BAD = 'missing:1';
const PARTITIONS = [0, 0, 1, 2] as const;

type Kind = 'statefulsets' | 'daemonsets';

/** Access to the cluster that holds the workloads. */
export interface SetWorld {
  request(method: string, target: string, body?: object, contentType?: string): Promise<Answer>;
  wrote(type: string, answer: Answer): void;
  /** Records that the object with this uid is about to be deleted. */
  deletes(uid: string): void;
  current(type: string): ReadonlyMap<string, { readonly object: KubeObject | undefined }>;
  readonly namespaces: readonly string[];
}

export class SetUser {
  readonly actions: readonly (readonly [weight: number, action: () => Promise<void>])[] = [
    [5, () => this.#createStateful()],
    [4, () => this.#scale()],
    [4, () => this.#roll('statefulsets')],
    [1, () => this.#part()],
    [1, () => this.#delete('statefulsets')],
    [4, () => this.#createDaemons()],
    [5, () => this.#roll('daemonsets')],
    [1, () => this.#delete('daemonsets')],
  ];
  #serial = 0;

  constructor(
    private readonly world: SetWorld,
    private readonly random: SeededRandom,
  ) {}

  #pathOf(kind: Kind): string {
    const namespace = this.random.pick(this.world.namespaces);
    return `/apis/apps/v1/namespaces/${namespace}/${kind}`;
  }

  #template(app: string) {
    const requests = { cpu: '10m', memory: '16Mi' };
    const containers = [{ name: 'main', image: GOOD, resources: { requests } }];
    // A grace period of 0 would make every deletion a forced one.
    const terminationGracePeriodSeconds = this.random.pick([1, 5]);
    return { metadata: { labels: { app } }, spec: { containers, terminationGracePeriodSeconds } };
  }

  async #createStateful(): Promise<void> {
    const spec = {
      replicas: this.random.between(0, 3),
      serviceName: 'db',
      podManagementPolicy: this.random.pick(['OrderedReady', 'OrderedReady', 'Parallel']),
      selector: { matchLabels: { app: 'db' } },
      updateStrategy: { rollingUpdate: { partition: this.random.pick(PARTITIONS) } },
      template: this.#template('db'),
    };
    const body = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'db' }, spec };
    this.world.wrote('statefulsets.apps', await this.world.request('POST', this.#pathOf('statefulsets'), body));
  }

  async #createDaemons(): Promise<void> {
    const rollingUpdate = this.random.pick([{ maxUnavailable: 1 }, { maxUnavailable: 0, maxSurge: 1 }]);
    const spec = {
      selector: { matchLabels: { app: 'logs' } },
      updateStrategy: { type: 'RollingUpdate', rollingUpdate },
      template: this.#template('logs'),
    };
    const body = { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'logs' }, spec };
    this.world.wrote('daemonsets.apps', await this.world.request('POST', this.#pathOf('daemonsets'), body));
  }

  #one(kind: Kind): string {
    return `${this.#pathOf(kind)}/${kind === 'statefulsets' ? 'db' : 'logs'}`;
  }

  async #scale(): Promise<void> {
    const path = `${this.#one('statefulsets')}/scale`;
    await this.world.request('PATCH', path, { spec: { replicas: this.random.between(0, 4) } }, MERGE_PATCH);
  }

  async #part(): Promise<void> {
    await this.#setPartition(this.#one('statefulsets'), this.random.pick(PARTITIONS));
  }

  async #setPartition(path: string, partition: number): Promise<void> {
    const spec = { updateStrategy: { rollingUpdate: { partition } } };
    this.world.wrote('statefulsets.apps', await this.world.request('PATCH', path, { spec }, MERGE_PATCH));
  }

  async #roll(kind: Kind): Promise<void> {
    await this.#setImage(kind, this.#one(kind), this.random.chance(0.25) ? BAD : GOOD);
  }

  async #setImage(kind: Kind, path: string, image: string): Promise<void> {
    const patch = [
      { op: 'replace', path: '/spec/template/spec/containers/0/image', value: image },
      { op: 'add', path: '/spec/template/metadata/annotations', value: { rolled: `${++this.#serial}` } },
    ];
    this.world.wrote(`${kind}.apps`, await this.world.request('PATCH', path, patch, 'application/json-patch+json'));
  }

  async #delete(kind: Kind): Promise<void> {
    const propagationPolicy = this.random.pick(['Background', 'Background', 'Foreground', 'Orphan']);
    const body = { apiVersion: 'v1', kind: 'DeleteOptions', propagationPolicy };
    await this.world.request('DELETE', this.#one(kind), body);
  }

  /**
   * After the fault phase: fixes bad templates, resets partitions, and deletes orphaned pods that have the bad image.
   * Returns true once nothing is left to fix.
   */
  async mend(): Promise<boolean> {
    const pods = [...this.world.current('pods').values()].map(({ object }) => object!);
    const left = pods.filter(
      ({ metadata, spec }) => !metadata.ownerReferences?.length && spec.containers[0].image === BAD,
    );
    for (const { metadata } of left)
      await this.world.request('DELETE', `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`);
    const broken = (['statefulsets', 'daemonsets'] as const).flatMap((kind) =>
      [...this.world.current(`${kind}.apps`).values()].flatMap(({ object }) =>
        imageOf(object!) === BAD ? [{ kind, metadata: object!.metadata }] : [],
      ),
    );
    for (const { kind, metadata } of broken) await this.#setImage(kind, pathTo(kind, metadata), GOOD);
    const parted = [...this.world.current('statefulsets.apps').values()].filter(
      ({ object }) => partitionOf(object!) > 0,
    );
    for (const { object } of parted) await this.#setPartition(pathTo('statefulsets', object!.metadata), 0);
    return broken.length + left.length + parted.length === 0;
  }
}

const pathTo = (kind: Kind, { namespace, name }: KubeObject['metadata']): string =>
  `/apis/apps/v1/namespaces/${namespace}/${kind}/${name}`;
const partitionOf = ({ spec }: KubeObject): number => spec.updateStrategy.rollingUpdate?.partition ?? 0;
const imageOf = ({ spec }: KubeObject): string => spec.template.spec.containers[0].image;
