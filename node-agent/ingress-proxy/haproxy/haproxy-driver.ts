/** Serves routing tables with HAProxy. A part of the table that HAProxy rejects is omitted, and the rest is served. */
import type { RoutingTable } from '../../../networking/proxy/routing-table.js';
import { BackendNames } from './backend-names.js';
import { compileTable, type ProxyNodeContext } from './compile-table.js';
import { type Applied, HaproxyUpdater, type HaproxyUpdaterDependencies } from './haproxy-updater.js';
import { ProxyRefusedError } from './haproxy.js';
import { type CompiledTable, withUpdatedEndpoints } from './endpoint-updates.js';
import { CONFIG_FILE, textsOf } from './proxy-files.js';
import { RejectedEntries } from './rejected-entries.js';
import { sanitizeTable } from './sanitize-table.js';

export interface Served {
  readonly applied: Applied;
  /** Descriptions of the omitted parts, for users. */
  readonly refused: readonly string[];
}

/**
 * The maximum number of configuration checks per table. Rejections are remembered, so the next call continues from
 * there.
 */
const CHECKS_MAX = 50;

export class HaproxyDriver {
  readonly #proxy: HaproxyUpdater;
  readonly #refused = new RejectedEntries();
  #names: BackendNames;
  /** What HAProxy is serving; undefined if that is unknown. */
  #served: (CompiledTable & Pick<Served, 'refused'>) | undefined;

  constructor(deps: HaproxyUpdaterDependencies) {
    this.#proxy = new HaproxyUpdater(deps);
    this.#names = BackendNames.in(this.#proxy.config ?? '');
  }

  /** Rejects with ProxyRefusedError, in which case the previous configuration keeps running. */
  async serve(table: RoutingTable, nodeContext: ProxyNodeContext): Promise<Served> {
    const served = this.#served;
    this.#served = undefined;
    const moved = served && withUpdatedEndpoints(served, table, nodeContext);
    if (!served || !moved) return this.#serveWithReload(table, nodeContext);
    const { refused } = served;
    const applied = await this.#proxy.apply(moved.files);
    this.#served = { ...moved, refused };
    return { applied, refused };
  }

  async #serveWithReload(table: RoutingTable, context: ProxyNodeContext): Promise<Served> {
    const { table: sound, refused: unsound } = sanitizeTable(table);
    this.#refused.forgetChanged(sound);
    for (let checks = 1; ; checks++) {
      const names = new BackendNames(this.#names);
      const files = compileTable(this.#refused.without(sound), context, names);
      try {
        const applied = await this.#proxy.apply(files);
        const refused = [...unsound, ...this.#refused.sources];
        this.#names = names;
        this.#served = { table, context, files, refused };
        return { applied, refused };
      } catch (error) {
        if (!(error instanceof ProxyRefusedError)) throw error;
        const isNew = this.#refused.record(error.message, textsOf(files).get(CONFIG_FILE)!, sound);
        if (!isNew || checks >= CHECKS_MAX) throw error;
      }
    }
  }

  isRunning(): Promise<boolean> {
    return this.#proxy.isRunning();
  }

  /** The addresses that HAProxy already listens on, such as `127.0.0.1:80`. */
  listenAddresses(): Promise<ReadonlySet<string>> {
    return this.#proxy.listenAddresses();
  }

  /** Terminates HAProxy and deletes its private keys. Idempotent. */
  terminate(): Promise<void> {
    return this.#proxy.terminate();
  }

  /** Releases the driver. HAProxy keeps running. */
  stop(): void {
    this.#proxy.stop();
  }
}
