/**
 * A client that creates, updates, deletes, gets and lists ConfigMaps, one request at a time, and records the responses.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { SeededRandom } from '../../../../../simulator/world/seeded-random.js';
import type { Operation, Verb } from '../check/operation.js';
import type { Answer, ApiClient, Json } from '../../../../harness/cluster/api-client.js';
import type { AcknowledgedRevision } from './acknowledged-revision.js';

export interface Recorder {
  began(id: string, key: string): void;
  ended(operation: Operation): void;
}

export interface WriterDependencies {
  readonly name: string;
  /** Tried in this order, moving to the next when one is unreachable. */
  readonly clients: readonly ApiClient[];
  readonly random: SeededRandom;
  readonly told: AcknowledgedRevision;
  readonly recorder: Recorder;
  readonly namespace: string;
  /** The number of objects, which all writers share. */
  readonly names: number;
  readonly thinkMs: number;
}

const choices: readonly [Verb, number][] = [
  ['create', 16],
  ['update', 22],
  ['patch', 16],
  ['delete', 8],
  ['get', 22],
  ['cached-get', 4],
  ['list', 10],
  ['cached-list', 2],
];
const refusedPauseMs = 20;
const refusedTriesMax = 3_000;

export class Writer {
  #count = 0;
  #client = 0;
  #isEnded = false;

  constructor(private readonly parts: WriterDependencies) {}

  stop(): void {
    this.#isEnded = true;
  }

  async run(): Promise<void> {
    const { random, thinkMs } = this.parts;
    while (!this.#isEnded) {
      await this.#one(this.#verb());
      await pause(thinkMs * 2 * random.next());
    }
  }

  /** Creates an object and deletes it, instead of random requests. */
  async createAndDelete(name: string): Promise<void> {
    const { namespace } = this.parts;
    const [place, key] = [`/api/v1/namespaces/${namespace}/configmaps`, `${namespace}/${name}`];
    await this.#record('create', key, 'POST', place, (op) => this.#object(name, op));
    await this.#record('delete', key, 'DELETE', `${place}/${name}`);
  }

  #verb(): Verb {
    let point = this.parts.random.between(
      1,
      choices.reduce((sum, [, weight]) => sum + weight, 0),
    );
    return choices.find(([, weight]) => (point -= weight) <= 0)![0];
  }

  async #one(verb: Verb): Promise<void> {
    const { random, namespace, names } = this.parts;
    const name = `item-${random.between(1, names)}`;
    const place = `/api/v1/namespaces/${namespace}/configmaps`;
    const path = `${place}/${name}`;
    const key = `${namespace}/${name}`;
    if (verb === 'get') await this.#record(verb, key, 'GET', path);
    else if (verb === 'cached-get') await this.#record(verb, key, 'GET', `${path}?resourceVersion=0`);
    else if (verb === 'list') await this.#list();
    else if (verb === 'cached-list') await this.#record(verb, namespace, 'GET', `${place}?resourceVersion=0`);
    else if (verb === 'create') await this.#record(verb, key, 'POST', place, (op) => this.#object(name, op));
    else if (verb === 'patch')
      await this.#record(verb, key, 'PATCH', path, (op) => ({ metadata: { labels: this.#labels() }, data: { op } }));
    else if (verb === 'delete') await this.#delete(key, path);
    else await this.#update(key, path);
  }

  #list(): Promise<unknown> {
    const { namespace } = this.parts;
    return this.#record('list', namespace, 'GET', `/api/v1/namespaces/${namespace}/configmaps`);
  }

  async #update(key: string, path: string): Promise<void> {
    const read = await this.#record('get', key, 'GET', path);
    if (!read) return;
    const { resourceVersion } = read.metadata;
    const changed = (op: string) => ({
      ...read,
      metadata: { ...read.metadata, labels: this.#labels() },
      data: { op },
    });
    await this.#record('update', key, 'PUT', path, changed, { resourceVersion });
  }

  async #delete(key: string, path: string): Promise<void> {
    if (this.parts.random.chance(0.5)) return void (await this.#record('delete', key, 'DELETE', path));
    const read = await this.#record('get', key, 'GET', path);
    if (!read) return;
    const { uid } = read.metadata;
    const options = () => ({ apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid } });
    await this.#record('delete', key, 'DELETE', path, options, { uid });
  }

  #object(name: string, op: string): object {
    return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: this.#labels() }, data: { op } };
  }

  #labels(): Record<string, string> {
    return { tier: this.parts.random.pick(['a', 'b']) };
  }

  /** Sends and records a request. Returns the response body on success. */
  async #record(
    verb: Verb,
    key: string,
    method: string,
    path: string,
    bodyOf?: (op: string) => object,
    seen?: Operation['seen'],
  ): Promise<Json> {
    const { told, recorder, name } = this.parts;
    const id = `${name}.${++this.#count}`;
    const [floor, sentMs] = [told.revision, Date.now()];
    recorder.began(id, key);
    const answer = await this.#send(method, path, bodyOf?.(id));
    recorder.ended({ verb, id, key, floor, sentMs, finishedMs: Date.now(), answer, ...(seen && { seen }) });
    const isSuccess = answer.kind === 'answered' && answer.code < 300;
    // Cached lists and reads also count as seen: no later consistent read may be older.
    if (isSuccess) told.hears(answer.body.metadata?.resourceVersion);
    return isSuccess ? answer.body : undefined;
  }

  /** Like a client behind a load balancer, retries at the next gateway if the request definitely did not arrive. */
  async #send(method: string, path: string, body: object | undefined): Promise<Answer> {
    const { clients } = this.parts;
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    let answer: Answer = { kind: 'refused', why: 'not sent' };
    for (let tries = 0; tries < refusedTriesMax; tries++) {
      answer = await clients[this.#client]!.request(method, path, body, type);
      if (answer.kind !== 'refused') break;
      this.#client = (this.#client + 1) % clients.length;
      await pause(refusedPauseMs);
    }
    return answer;
  }
}
