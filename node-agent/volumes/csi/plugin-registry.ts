/**
 * Discovers plugins by the sockets that they create in the kubelet directory and reports the registration result to
 * each. A plugin is unregistered when its socket disappears.
 */
import { type FSWatcher, watch } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import type { Logger } from '../../../runtime/process/logger.js';
import { GrpcClient } from '../../../runtime/grpc/grpc-client.js';
import { getPlugin, notifyRegistrationStatus } from './csi-messages.js';

/** Handles the plugins of one type. */
export interface PluginKind {
  /** Throws if the plugin cannot be used. */
  add(name: string, endpoint: string, versions: readonly string[]): Promise<void>;
  remove(name: string): void;
}

const TIMEOUT_MS = 10_000;
const RESCAN_MS = 5_000;

interface Plugin {
  readonly name: string;
  readonly kind: PluginKind;
}

export class PluginRegistry {
  /** Keyed by socket path and inode, so that a recreated socket counts as a new plugin. */
  readonly #known = new Map<string, Plugin>();
  #watcher: FSWatcher | undefined;
  #rescanTimer: Timer | undefined;
  #scan = Promise.resolve();
  #isStopped = false;

  constructor(
    private readonly directory: string,
    /** Handlers by plugin type. */
    private readonly kinds: Readonly<Record<string, PluginKind>>,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {}

  /** Resolves after the existing sockets have been queried. */
  async start(): Promise<void> {
    this.#watch();
    await this.#rescan();
  }

  /**
   * Watches the directory. Other processes may have used up the machine's inotify watches; the directory is then polled
   * every few seconds.
   */
  #watch(): void {
    try {
      this.#watcher = watch(this.directory, () => void this.#rescan()).on('error', () => {
        this.#watcher = undefined;
        void this.#rescan();
      });
      this.#watcher.unref();
    } catch (error) {
      this.logger.debug(
        { folder: this.directory, error: messageOf(error) },
        'cannot watch the plugin directory; polling instead',
      );
    }
  }

  #scheduleRescan(): void {
    this.#rescanTimer?.cancel();
    if (!this.#isStopped) this.#rescanTimer = this.clock.after(RESCAN_MS, () => void this.#rescan());
  }

  stop(): void {
    this.#isStopped = true;
    this.#watcher?.close();
    this.#rescanTimer?.cancel();
  }

  #rescan(): Promise<void> {
    return (this.#scan = this.#scan.then(() => this.#compare()));
  }

  /** Never rejects. */
  async #compare(): Promise<void> {
    const present = await this.#sockets();
    for (const [key, { name, kind }] of this.#known) {
      if (present.has(key)) continue;
      this.#known.delete(key);
      if (![...this.#known.values()].some((other) => other.name === name && other.kind === kind)) kind.remove(name);
    }
    for (const [key, socket] of present) if (!this.#known.has(key)) await this.#register(key, socket);
    if (!this.#watcher) this.#scheduleRescan();
  }

  async #sockets(): Promise<ReadonlyMap<string, string>> {
    const found = new Map<string, string>();
    for (const name of await readdir(this.directory).catch(() => [])) {
      const path = join(this.directory, name);
      const stat = await lstat(path).catch(() => undefined);
      if (stat?.isSocket()) found.set(`${path} ${stat.ino} ${stat.birthtimeMs}`, path);
    }
    return found;
  }

  async #register(key: string, socket: string): Promise<void> {
    const client = new GrpcClient(socket, this.clock);
    try {
      const { type = '', name = '', endpoint, versions = [] } = await client.call(getPlugin, {}, TIMEOUT_MS);
      const kind = this.kinds[type];
      const error = kind
        ? await kind.add(name, endpoint || socket, versions).then(() => '', messageOf)
        : `unsupported plugin type ${type}`;
      if (kind && !error) this.#known.set(key, { name, kind });
      await client.call(notifyRegistrationStatus, { isRegistered: !error, error }, TIMEOUT_MS);
      if (error) throw new Error(error);
    } catch (error) {
      this.logger.warn({ socket, error: messageOf(error) }, 'failed to register plugin; will retry');
      this.#scheduleRescan();
    } finally {
      client.close();
    }
  }
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
