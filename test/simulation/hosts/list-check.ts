/** Checks lists and gets through a gateway. Each must show a single state that existed during the request. */
import type { KubeObject } from '../../../schemas/meta/object.js';
import { decodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import type { World } from '../world/world.js';
import type { HostAudit, KeyState } from './host-audit.js';
import type { HostGateway } from './host-gateway.js';

export const pathOf = (type: string, key?: string): string => {
  if (key === undefined) return `/api/v1/${type}`;
  const [namespace, name] = key.split('/');
  return `/api/v1/namespaces/${namespace}/${type}/${name}`;
};

const PAGE_TRIES_MAX = 12;

type List = KubeObject & { readonly metadata: { readonly continue?: string }; readonly items: KubeObject[] };

/** How things were when a read began. */
interface Floor {
  readonly losses: number;
  readonly beganMs: number;
  readonly newest: number;
  readonly answersFromPast: number;
  /** Whether the gateway had heard of the newest generation. */
  readonly knows: boolean;
}

export class ListCheck {
  lists = 0;

  constructor(
    private readonly world: World,
    private readonly audit: HostAudit,
  ) {}

  /** The list's resourceVersion, of the newest or (`isAny`) of what the gateway just has; undefined where it has none to give now. */
  async list(gateway: HostGateway, type: string, isAny: boolean): Promise<string | undefined> {
    const floor = this.#floor(gateway, type);
    const { code, body } = await gateway.get(pathOf(type) + (isAny ? '?resourceVersion=0' : ''));
    if (code !== 200) return this.#refused(code, type, body);
    this.lists++;
    const { resourceVersion } = body.metadata;
    const where = `${gateway.life.name}: ${type} at ${resourceVersion}`;
    this.mustBeState(type, resourceVersion, entriesOf((body as unknown as { items: KubeObject[] }).items), where);
    if (!isAny && !this.#isFromPast(gateway, floor)) this.#mustBeNewest(type, resourceVersion, floor, where);
    // Nothing was ever written: a watch from there is given what exists.
    return resourceVersion === '0' ? undefined : resourceVersion;
  }

  /** A list in pages, each of any gateway, which must together be one state. */
  async inPages(type: string, gateway: () => HostGateway, pause: () => Promise<void>): Promise<void> {
    const items: KubeObject[] = [];
    let [token, version] = ['', ''];
    for (let tries = 0; tries < PAGE_TRIES_MAX; tries++, await pause()) {
      const { code, body } = await gateway().get(`${pathOf(type)}?limit=3&continue=${token}`);
      const where = `${type} at ${version} after ${items.length}`;
      if (code === 410 && token !== '') return this.#expired(type, version, where);
      if (code !== 200) {
        this.#refused(code, type, body);
        continue;
      }
      const { metadata, items: page } = body as List;
      if (token !== '' && metadata.resourceVersion !== version)
        this.world.broken('all pages of a list are of one revision', `${where}: ${metadata.resourceVersion}`);
      items.push(...page);
      [token, version] = [metadata.continue ?? '', metadata.resourceVersion];
      if (token === '') return this.mustBeState(type, version, entriesOf(items), `${type} at ${version} in pages`);
    }
  }

  #expired(type: string, version: string, where: string): void {
    if (!this.audit.mayBeGone(type, version)) this.world.broken('a list is continued', `${where}: 410`);
  }

  /** The object as the gateway has it. `states`: what it was while this was asked for; undefined where that can't be told. */
  async read(
    gateway: HostGateway,
    type: string,
    key: string,
  ): Promise<{ code: number; object: KubeObject | undefined; states: readonly KeyState[] | undefined }> {
    const floor = this.#floor(gateway, type);
    const { code, body } = await gateway.get(pathOf(type, key));
    const states = this.#isFromPast(gateway, floor) ? undefined : this.audit.statesSince(type, key, floor.beganMs);
    return { code, object: code === 200 ? body : undefined, states };
  }

  #floor(gateway: HostGateway, type: string): Floor {
    const { losses } = this.audit;
    const { answersFromPast } = gateway;
    const knows = gateway.knowsTheNewest(type);
    return { losses, beganMs: this.world.elapsedMs, newest: this.audit.newest(type), answersFromPast, knows };
  }

  /** Who asks a server that has lost its place, and has not heard of the new one, can't know better. */
  #isFromPast(gateway: HostGateway, floor: Floor): boolean {
    return !floor.knows && floor.answersFromPast !== gateway.answersFromPast;
  }

  #mustBeNewest(type: string, resourceVersion: string, { losses, newest }: Floor, where: string): void {
    if (losses !== this.audit.losses) return;
    const { revision } = decodeResourceVersion(resourceVersion)!;
    if (revision < newest || this.audit.isLost(type, resourceVersion))
      this.world.broken('a list is at least as new as its request', `${where}, asked for at ${newest}`);
  }

  /** `found`: `key resourceVersion` of each object. What stands on a lost commit can't be judged. */
  mustBeState(type: string, resourceVersion: string, found: readonly string[], where: string): void {
    if (this.audit.standsOn(type, resourceVersion) === undefined || this.audit.isLost(type, resourceVersion)) return;
    const { revision } = decodeResourceVersion(resourceVersion)!;
    const expected = stateAt(this.audit, type, revision);
    if (found.toSorted().join() !== expected.join())
      this.world.broken('a list is the state at its revision', `${where}: ${found.join()}, not ${expected.join()}`);
  }

  #refused(code: number, type: string, body: KubeObject): undefined {
    if (code !== 503 && code !== 504)
      this.world.broken('lists are answered', `${type}: ${code} ${JSON.stringify(body)}`);
    return undefined;
  }
}

/** What existed at a revision, as `key resourceVersion`, sorted. */
export function stateAt(audit: HostAudit, type: string, revision: number): string[] {
  const state = new Map<string, string>();
  for (const { entry, resourceVersion } of audit.log(type).slice(0, revision)) {
    if (entry.key === undefined) continue;
    if (entry.kind === 'put') state.set(entry.key, resourceVersion);
    else state.delete(entry.key);
  }
  return [...state].map(([key, version]) => `${key} ${version}`).sort();
}

const entriesOf = (items: readonly KubeObject[]): string[] =>
  items.map(({ metadata: { namespace, name, resourceVersion } }) => `${namespace}/${name} ${resourceVersion}`);
