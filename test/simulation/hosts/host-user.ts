/**
 * A user behind a gateway. It sends requests to resource actors over the bus, and checks each response against the
 * states that existed during the request.
 */
import { BusDirectory } from '../../../runtime/actor/bus-directory.js';
import { sleep } from '../../../runtime/process/clock.js';
import { StatusError } from '../../../schemas/errors.js';
import type { Written } from '../../../schemas/messages/resource.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { StoredObject } from '../../../schemas/meta/stored-object.js';
import type { FaultyBus } from '../world/faulty-bus.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { World } from '../../../simulator/world/world.js';
import { type HostAudit, type KeyState, opOf } from './host-audit.js';
import type { HostGateway } from './host-gateway.js';
import type { ListCheck } from './list-check.js';
import { TYPES } from './sim-host.js';

export const KEYS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j'];
const BUDGET_MS = 20_000;
/** The longest pause between a user's operations. */
const THINK_MS = 30;

interface Operation {
  readonly id: string;
  readonly type: string;
  readonly key: string;
  readonly beganMs: number;
  readonly method: string;
}

export class HostUser {
  readonly #life: SimProcess;
  readonly #directory: BusDirectory;
  readonly #random: SeededRandom;
  /** The ids of rejected asks, which must never take effect. */
  readonly refused: string[] = [];
  slowestMs = 0;
  answered = 0;
  unknown = 0;
  #count = 0;

  constructor(
    private readonly name: string,
    private readonly gateway: HostGateway,
    private readonly world: World,
    private readonly audit: HostAudit,
    bus: FaultyBus,
    private readonly lists: ListCheck,
  ) {
    const { life } = gateway;
    this.#life = life;
    this.#directory = new BusDirectory(bus.of(life), life.clock, { layout: gateway.layout });
    this.#random = world.random(name);
  }

  async run(isOn: () => boolean): Promise<void> {
    while (isOn()) {
      await sleep(this.#life.clock, this.#random.next() * THINK_MS);
      await this.act();
    }
  }

  async act(): Promise<void> {
    const random = this.#random;
    const type = random.pick(TYPES);
    const key = `default/${random.pick(KEYS)}`;
    const dice = random.next();
    if (dice < 0.35) await this.#create(type, key);
    else if (dice < 0.65) await this.#replace(type, key);
    else if (dice < 0.8) await this.#delete(type, key);
    else if (dice < 0.85) await this.read(type, key);
    else if (dice < 0.96) await this.look(type, key);
    else await this.lists.list(this.gateway, type, random.chance(0.3));
  }

  #begin(type: string, key: string, method: string): Operation {
    return { id: `${this.name}.${++this.#count}`, type, key, method, beganMs: this.world.elapsedMs };
  }

  #send({ id, type, key, method }: Operation, message: unknown): Promise<unknown> {
    return this.#directory.ask({ type, name: key, method, message, from: 'user', budgetMs: BUDGET_MS, id });
  }

  /** Creates the object, or deletes it if it exists. */
  async turn(type: string, key: string, exists: boolean): Promise<void> {
    if (exists) await this.#delete(type, key);
    else await this.#create(type, key);
  }

  async #create(type: string, key: string): Promise<void> {
    const operation = this.#begin(type, key, 'create');
    const object = anObject(type, key, operation.id, this.#random.uuid());
    await this.#settle(operation, { object }, (written) => this.#written(operation, written as Written));
  }

  async #replace(type: string, key: string): Promise<void> {
    const found = this.#random.chance(0.5) ? (await this.read(type, key))?.object : await this.look(type, key);
    if (!found) return;
    const operation = this.#begin(type, key, 'replace');
    const { uid, resourceVersion } = found.metadata;
    const object = anObject(type, key, operation.id, uid);
    const message = { object, target: '', preconditions: { uid, resourceVersion } };
    await this.#settle(operation, message, (written) => this.#written(operation, written as Written), resourceVersion);
  }

  async #delete(type: string, key: string): Promise<void> {
    const operation = this.#begin(type, key, 'delete');
    await this.#settle(operation, { preconditions: {} }, (written) => this.#deleted(operation, written as Written));
  }

  async read(type: string, key: string): Promise<StoredObject | undefined> {
    const operation = this.#begin(type, key, 'read');
    let found: StoredObject | undefined;
    await this.#settle(operation, {}, (answer) => {
      found = answer as StoredObject | undefined;
      const shown = found?.resourceVersion;
      this.#mustHaveBeen(operation, `read ${shown ?? 'nothing'}`, (state) => state.resourceVersion === shown);
    });
    return found;
  }

  /** Reads as a client does: from the gateway's cache, once that is at least as new as the request. */
  async look(type: string, key: string): Promise<KubeObject | undefined> {
    const operation = this.#begin(type, key, 'look');
    const { code, object, states } = await this.lists.read(this.gateway, type, key);
    this.slowestMs = Math.max(this.slowestMs, this.world.elapsedMs - operation.beganMs);
    const shown = object?.metadata.resourceVersion;
    this.world.trace.add(`${operation.id} look ${type}/${key} → ${code} ${shown ?? ''}`);
    if (code === 503 || code === 504) return undefined;
    if (code !== 200 && code !== 404) this.world.broken('reads are answered', `${operation.id}: ${code}`);
    if (states)
      this.#mustBeOneOf(states, operation, `look ${shown ?? 'nothing'}`, (state) => state.resourceVersion === shown);
    return object;
  }

  async #settle(
    operation: Operation,
    message: unknown,
    onAnswer: (answer: unknown) => void,
    precondition?: string,
  ): Promise<void> {
    const { id, method, type, key, beganMs } = operation;
    const trace = (what: string) => this.world.trace.add(`${id} ${method} ${type}/${key} → ${what}`);
    try {
      const answer = await this.#send(operation, message);
      this.answered++;
      const stored = (answer as Written | undefined)?.stored ?? (answer as StoredObject | undefined);
      trace(stored?.resourceVersion ?? 'nothing');
      onAnswer(answer);
    } catch (error) {
      if (!(error instanceof StatusError)) return this.world.fail(error as Error);
      trace(`${error.code} ${error.reason}`);
      this.#refusal(operation, error, precondition);
    } finally {
      this.slowestMs = Math.max(this.slowestMs, this.world.elapsedMs - beganMs);
    }
  }

  #refusal(operation: Operation, error: StatusError, precondition: string | undefined): void {
    if (error.code === 504) {
      this.unknown++;
      return;
    }
    this.refused.push(operation.id);
    const { reason } = error;
    if (error.code === 429 && ['delete', 'read'].includes(operation.method))
      this.world.broken('deletes and reads are not shed', operation.id);
    if (error.code === 500 || error.code === 422 || error.code === 400)
      return this.world.broken('no actor breaks', `${operation.id}: ${error.message}`);
    if (reason === 'NotFound')
      this.#mustHaveBeen(operation, 'NotFound', ({ resourceVersion }) => resourceVersion === undefined);
    if (reason === 'AlreadyExists')
      this.#mustHaveBeen(operation, 'AlreadyExists', ({ resourceVersion }) => resourceVersion !== undefined);
    if (reason === 'Conflict')
      this.#mustHaveBeen(
        operation,
        'Conflict',
        ({ resourceVersion }) => resourceVersion !== undefined && resourceVersion !== precondition,
      );
  }

  #mustHaveBeen(operation: Operation, what: string, isSo: (state: KeyState) => boolean): void {
    const { type, key, beganMs } = operation;
    this.#mustBeOneOf(this.audit.statesSince(type, key, beganMs), operation, what, isSo);
  }

  #mustBeOneOf(
    states: readonly KeyState[],
    { id, type, key }: Operation,
    what: string,
    isSo: (state: KeyState) => boolean,
  ): void {
    if (!states.some(isSo))
      this.world.broken(
        'a response was true at some time during its request',
        `${id} ${type}/${key}: ${what}; it was ${states.map(({ resourceVersion }) => resourceVersion ?? 'absent').join(', ')}`,
      );
  }

  #written({ id, type }: Operation, { stored }: Written): void {
    const entry = this.audit.at(type, stored.resourceVersion);
    const exists =
      entry !== undefined && opOf(entry) === id && stored.object.metadata.resourceVersion === stored.resourceVersion;
    if (!exists && !this.audit.wasLost(type, stored.resourceVersion))
      this.world.broken('nothing acknowledged is lost', `${id}: ${type} ${stored.resourceVersion}`);
  }

  #deleted({ id, type, key }: Operation, { stored }: Written): void {
    const entry = this.audit.at(type, stored.resourceVersion);
    if ((entry?.kind !== 'delete' || entry.key !== key) && !this.audit.wasLost(type, stored.resourceVersion))
      this.world.broken('nothing acknowledged is lost', `${id}: ${type} ${stored.resourceVersion} is no deletion`);
  }
}

function anObject(type: string, key: string, op: string, uid: string): KubeObject {
  const [namespace, name] = key.split('/') as [string, string];
  const metadata = { namespace, name, uid, annotations: { op } };
  return {
    kind: type === 'configmaps' ? 'ConfigMap' : 'ServiceAccount',
    apiVersion: 'v1',
    metadata,
  } as unknown as KubeObject;
}
