/**
 * Keeps the node's ConfigMaps and Secrets up to date without polling. The node-link numbers its change notifications,
 * and each heartbeat's reply has the last number. After a gap, every object's version is checked, and only changed
 * objects are downloaded.
 */
import { type ConfigKind, configVersionOf } from '../../schemas/messages/config-reads.js';
import type { ConfigMap, Secret } from '../../schemas/meta/object.js';
import { SparseSet } from '../../schemas/meta/sparse.js';
import { agentLimits } from '../agent-limits.js';
import { isRefusal, type LastKnownReads } from '../offline/last-known-reads.js';
import type { UpLink } from './up-link.js';

type Config = ConfigMap | Secret;

/** Keys are `KIND/NAMESPACE/NAME`. The ingress proxy gets fewer entries of an object, so its keys have this prefix. */
export const PROXY_PREFIX = 'proxy/';

export interface ConfigKey {
  readonly kind: ConfigKind;
  readonly namespace: string;
  readonly name: string;
  readonly isForProxy: boolean;
}

/** Returns undefined for the key of anything but a ConfigMap or Secret. */
export function parseConfigKey(key: string): ConfigKey | undefined {
  const [, proxy, kind, namespace = '', name = ''] = /^(proxy\/)?(ConfigMap|Secret)\/([^/]*)\/(.*)$/s.exec(key) ?? [];
  return kind === undefined ? undefined : { kind: kind as ConfigKind, namespace, name, isForProxy: Boolean(proxy) };
}

/** Even without a gap, each object's version is checked this often. */
export const NOTIFIED_MAX_AGE_MS = 24 * 3_600_000;
/** Background fetches in flight, so that they leave room on a slow link. */
const FETCHES_MAX = 4;

export class ConfigObjects {
  /** The number of the last notification. */
  #serial: number | undefined;
  /** Whether a missed notification would be noticed. False while offline. */
  #isNotified = false;
  /** Keys that pods reference, which are fetched even if no container has needed them yet. */
  readonly #referenced = new SparseSet<string>();
  /** Keys that are left out of background fetches until something changes. */
  readonly #refused = new SparseSet<string>();
  #isRefreshing = false;

  /** `isPersistent`: objects are also fetched before they are used, so that the copies on disk are current. */
  constructor(
    private readonly link: Pick<UpLink, 'ask'>,
    private readonly reads: LastKnownReads,
    private readonly isPersistent: boolean,
  ) {}

  get isNotified(): boolean {
    return this.#isNotified;
  }

  /** Returns undefined if the object does not exist. */
  read<T extends Config>(key: string): Promise<T | undefined> {
    // The key's kind selects the request, and thus the type.
    return this.reads.read<Config | undefined>(key, this.#maxAgeMs(key), this.#fetcherOf(key)) as Promise<
      T | undefined
    >;
  }

  /**
   * Call with the keys of a new pod. A missing object may have been created just before the pod. An existing one may
   * have changed without a notification, at a time when the node-link knew no pod that references it.
   */
  addReferences(keys: Iterable<string>): void {
    for (const key of keys) {
      const known = this.reads.peek(key);
      if (known) this.reads.expire(key, known.value ? agentLimits.configRefreshMs : 0);
      else if (this.isPersistent) this.#referenced.add(key);
      this.#refused.delete(key);
    }
    if (this.#isNotified) void this.#refresh();
  }

  /** Forgets the objects that are not needed. `isNeeded` is called for keys of all kinds. */
  retainOnly(isNeeded: (key: string) => boolean): void {
    for (const keys of [this.#referenced, this.#refused]) for (const key of keys) if (!isNeeded(key)) keys.delete(key);
    for (const key of this.reads.keys()) if (!isNeeded(key)) this.reads.remove(key);
  }

  handleNotification(key: string, serial: number | undefined): void {
    if (this.#serial !== undefined && serial === this.#serial + 1) this.#serial = serial;
    for (const each of [key, PROXY_PREFIX + key]) {
      this.reads.expire(each);
      this.#refused.delete(each);
    }
    void this.#refresh();
  }

  /** `serial` is from a heartbeat's reply. */
  handleSerial(serial: number | undefined): void {
    if (serial !== this.#serial) {
      for (const key of this.reads.keys()) this.reads.expire(key);
      this.#refused.clear();
    }
    this.#serial = serial;
    this.#isNotified = serial !== undefined;
    void this.#refresh();
  }

  /** Call when the connection was lost or is back. Until the next heartbeat, a missed notification goes unnoticed. */
  handleReconnection(): void {
    this.#isNotified = false;
  }

  #maxAgeMs(key: string): number {
    if (this.#isNotified) return NOTIFIED_MAX_AGE_MS;
    return this.reads.peek(key)?.value ? agentLimits.configRefreshMs : 0;
  }

  /** Fetches what is unread or outdated. The next heartbeat retries after a failure. */
  async #refresh(): Promise<void> {
    if (!this.isPersistent || this.#isRefreshing) return;
    const isDue = (key: string) => this.#isDue(key);
    const queue = [...new Set([...this.#referenced, ...this.reads.keys()])].filter(isDue).values();
    const work = async () => {
      for (const key of queue) {
        if (!isDue(key)) continue; // It was read or removed meanwhile.
        await this.reads.fetch<Config | undefined>(key, this.#fetcherOf(key)).catch((error: unknown) => {
          if (!isRefusal(error)) throw error;
          this.#refused.add(key);
        });
      }
    };
    this.#isRefreshing = true;
    await Promise.allSettled(Array.from({ length: FETCHES_MAX }, work));
    this.#isRefreshing = false;
  }

  #isDue(key: string): boolean {
    if (this.#refused.has(key)) return false;
    if (!this.reads.peek(key)) return this.#referenced.has(key);
    return this.#isNotified && parseConfigKey(key) !== undefined && !this.reads.isFresh(key, NOTIFIED_MAX_AGE_MS);
  }

  #fetcherOf(key: string): (known: Config | undefined) => Promise<Config | undefined> {
    return async (known) => {
      const { kind, namespace, name, isForProxy } = parseConfigKey(key)!;
      const knownVersion = known && configVersionOf(known);
      const message = {
        namespace,
        name,
        ...(known && { knownVersion }),
        ...(isForProxy && { reader: 'proxy' as const }),
      };
      const answer = await this.link.ask(kind === 'Secret' ? 'getSecret' : 'getConfigMap', message);
      return answer === 'unchanged' ? known : (answer ?? undefined);
    };
  }
}
