/** Serves edge tables with an HAProxy. What it refuses harms nobody else. */
import type { RoutingTable } from '../../../networking/proxy/routing-table.js';
import { BackendNames } from './backend-names.js';
import { compileTable, type EdgePlace } from './compile-table.js';
import { type Applied, EdgeProxy, type EdgeProxyParts } from './edge-proxy.js';
import { ProxyRefusedError } from './haproxy.js';
import { type MadeFiles, withMovedEnds } from './moved-ends.js';
import { CONFIG_FILE, textsOf } from './proxy-files.js';
import { RefusedParts } from './refused-parts.js';
import { soundTable } from './sound-table.js';

export interface Served {
  readonly applied: Applied;
  /** What is left out, for people. */
  readonly refused: readonly string[];
}

/** For one table. What the last one refuses is known all the same, so the next call goes on from there. */
const CHECKS_MAX = 50;

export class EdgeDriver {
  readonly #proxy: EdgeProxy;
  readonly #refused = new RefusedParts();
  #names: BackendNames;
  /** What it serves; undefined while nobody knows. */
  #served: (MadeFiles & Pick<Served, 'refused'>) | undefined;

  constructor(parts: EdgeProxyParts) {
    this.#proxy = new EdgeProxy(parts);
    this.#names = BackendNames.in(this.#proxy.config ?? '');
  }

  /** Rejects with ProxyRefusedError; then everything goes on as before. */
  async serve(table: RoutingTable, place: EdgePlace): Promise<Served> {
    const served = this.#served;
    this.#served = undefined;
    const moved = served && withMovedEnds(served, table, place);
    if (!served || !moved) return this.#serveAnew(table, place);
    const { refused } = served;
    const applied = await this.#proxy.apply(moved.files);
    this.#served = { ...moved, refused };
    return { applied, refused };
  }

  async #serveAnew(table: RoutingTable, place: EdgePlace): Promise<Served> {
    const { table: sound, refused: unsound } = soundTable(table);
    this.#refused.forgetChanged(sound);
    for (let checks = 1; ; checks++) {
      const names = new BackendNames(this.#names);
      const files = compileTable(this.#refused.without(sound), place, names);
      try {
        const applied = await this.#proxy.apply(files);
        const refused = [...unsound, ...this.#refused.sources];
        this.#names = names;
        this.#served = { table, place, files, refused };
        return { applied, refused };
      } catch (error) {
        if (!(error instanceof ProxyRefusedError)) throw error;
        const isNew = this.#refused.note(error.message, textsOf(files).get(CONFIG_FILE)!, sound);
        if (!isNew || checks >= CHECKS_MAX) throw error;
      }
    }
  }

  isRunning(): Promise<boolean> {
    return this.#proxy.isRunning();
  }

  /** Where it listens already, `127.0.0.1:80`. */
  places(): Promise<ReadonlySet<string>> {
    return this.#proxy.places();
  }

  /** Nobody listens any more, and no key is left. Repeatable. */
  end(): Promise<void> {
    return this.#proxy.end();
  }

  /** HAProxy goes on. */
  stop(): void {
    this.#proxy.stop();
  }
}
