/** A custom resource type that users define, populate and delete through any gateway. */
import { sleep } from '../../../runtime/process/clock.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { FullAudit } from './full-audit.js';
import type { FullWorld } from './full-world.js';

const TOYS = 'toys.example.com';
const DEFINITIONS = 'customresourcedefinitions.apiextensions.k8s.io';
const DEFINITIONS_PATH = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const TOYS_PATH = '/apis/example.com/v1/namespaces/default/toys';

const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: TOYS },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'toys', singular: 'toy', kind: 'Toy' },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
  },
};

const aToy = (name: string) => ({ apiVersion: 'example.com/v1', kind: 'Toy', metadata: { name } });

export class ToyUser {
  readonly #random: SeededRandom;
  readonly #life: SimProcess;
  /** The number of Toy creations acknowledged to this user. */
  made = 0;

  constructor(
    name: string,
    private readonly cluster: FullWorld,
  ) {
    this.#random = cluster.world.random(name);
    this.#life = cluster.world.life(name);
  }

  async run(isOn: () => boolean): Promise<void> {
    while (isOn()) {
      await sleep(this.#life.clock, this.#random.next() * this.#random.pick([50, 800]));
      const dice = this.#random.next();
      if (dice < 0.1) await this.define();
      else if (dice < 0.14) await this.#request('DELETE', `${DEFINITIONS_PATH}/${TOYS}`);
      else if (dice < 0.3) await this.#request('DELETE', `${TOYS_PATH}/toy-${this.#random.between(1, 9)}`);
      else await this.#write(TOYS, TOYS_PATH, aToy(`toy-${this.#random.between(1, 9)}`));
    }
  }

  define(): Promise<void> {
    return this.#write(DEFINITIONS, DEFINITIONS_PATH, definition);
  }

  async #request(method: string, target: string, body?: object) {
    const ready = this.cluster.gateways.filter(({ isReady }) => isReady);
    return ready.length > 0 ? this.#random.pick(ready).request(method, target, body) : undefined;
  }

  async #write(type: string, target: string, body: object): Promise<void> {
    const answer = await this.#request('POST', target, body);
    if (answer?.kind !== 'answered') return;
    const { audit, world } = this.cluster;
    const { code, body: object } = answer;
    if ([400, 422, 500].includes(code))
      world.broken('valid requests are not rejected', `${target}: ${JSON.stringify(object)}`);
    if (code !== 201) return;
    if (type === TOYS) this.made++;
    const { resourceVersion } = object.metadata;
    if (!audit.at(type, resourceVersion) && !audit.wasLost(type, resourceVersion))
      world.broken('nothing acknowledged is lost', `${type} ${resourceVersion}`);
  }
}

/** Lists the differences from the expected state. Valid only while there are no faults. */
export function toyProblems({ history }: FullAudit): string[] {
  const current = history.current(DEFINITIONS).get(TOYS)?.object;
  const left = history.current(TOYS).size;
  if (!current) return left > 0 ? [`${left} toys have outlived their definition`] : [];
  if (current.metadata.deletionTimestamp) return ['the definition of toys is still terminating'];
  const conditions = (current['status']?.conditions ?? []) as { type: string; status: string }[];
  const isEstablished = conditions.some(({ type, status }) => type === 'Established' && status === 'True');
  return isEstablished ? [] : ['the definition of toys is not established'];
}
