/** Checks lists and gets through a gateway. Each must show a single state that existed during the request. */
import type { KubeObject } from '../../../schemas/meta/object.js';
import { decodeResourceVersion } from '../../../schemas/meta/resource-version.js';
import type { World } from '../../../simulator/world/world.js';
import type { HostAudit, KeyState } from './host-audit.js';
import type { HostGateway } from './host-gateway.js';

export const pathOf = (type: string, key?: string): string => {
  if (key === undefined) return `/api/v1/${type}`;
  const [namespace, name] = key.split('/');
  return `/api/v1/namespaces/${namespace}/${type}/${name}`;
};

const PAGE_TRIES_MAX = 12;

type List = KubeObject & { readonly metadata: { readonly continue?: string }; readonly items: KubeObject[] };

/** The state at the start of a read. */
interface Floor {
  readonly losses: number;
  readonly beganMs: number;
  readonly newest: number;
  readonly answersFromPast: number;
  /** Whether the gateway knew the newest generation. */
  readonly knows: boolean;
}

export class ListCheck {
  lists = 0;

  constructor(
    private readonly world: World,
    private readonly audit: HostAudit,
  ) {}

  /**
   * Lists consistently, or from the gateway's cache if `isAny`. Returns the list's resourceVersion, or undefined if
   * none is available.
   */
  async list(gateway: HostGateway, type: string, isAny: boolean): Promise<string | undefined> {
    const floor = this.#floor(gateway, type);
    const { code, body } = await gateway.get(pathOf(type) + (isAny ? '?resourceVersion=0' : ''));
    if (code !== 200) return this.#refused(code, type, body);
    this.lists++;
    const { resourceVersion } = body.metadata;
    const where = `${gateway.life.name}: ${type} at ${resourceVersion}`;
    this.mustBeState(type, resourceVersion, entriesOf((body as unknown as { items: KubeObject[] }).items), where);
    if (!isAny && !this.#isFromPast(gateway, floor)) this.#mustBeNewest(type, resourceVersion, floor, where);
    // Version 0 means that nothing was ever written. A watch from 0 would start with the existing objects.
    return resourceVersion === '0' ? undefined : resourceVersion;
  }

  /** Lists in pages, each from any gateway. Together the pages must form a single state. */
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

  /**
   * Gets the object from the gateway. `states` holds its states during the request, or is undefined if the read cannot
   * be checked.
   */
  async read(
    gateway: HostGateway,
    type: string,
    key: string,
  ): Promise<{ code: number; object: KubeObject | undefined; states: readonly KeyState[] | undefined }> {
    const floor = this.#floor(gateway, type);
    const { code, body } = await gateway.getObject(type, pathOf(type, key));
    const states = this.#isFromPast(gateway, floor) ? undefined : this.audit.statesSince(type, key, floor.beganMs);
    return { code, object: code === 200 ? body : undefined, states };
  }

  #floor(gateway: HostGateway, type: string): Floor {
    const { losses } = this.audit;
    const { answersFromPast } = gateway;
    const knows = gateway.knowsTheNewest(type);
    return { losses, beganMs: this.world.elapsedMs, newest: this.audit.newest(type), answersFromPast, knows };
  }

  /** A gateway that queries a replaced server before it learns of the new one cannot detect stale data. */
  #isFromPast(gateway: HostGateway, floor: Floor): boolean {
    return !floor.knows && floor.answersFromPast !== gateway.answersFromPast;
  }

  #mustBeNewest(type: string, resourceVersion: string, { losses, newest }: Floor, where: string): void {
    if (losses !== this.audit.losses) return;
    const { revision } = decodeResourceVersion(resourceVersion)!;
    if (revision < newest || this.audit.isLost(type, resourceVersion))
      this.world.broken('a list is at least as new as its request', `${where}, asked for at ${newest}`);
  }

  /** `found` holds `key resourceVersion` for each object. A version based on a lost commit cannot be checked. */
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

/** Lists the objects that existed at a revision, as sorted `key resourceVersion` strings. */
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
