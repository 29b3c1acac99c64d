/**
 * Renders `/metrics/state` from the gateway's caches. It keeps no view and follows no change, so it costs a write
 * nothing and holds no memory between scrapes.
 */
import { labelText } from '../../../../runtime/metrics/prometheus-text.js';
import type { CacheEntry } from '../../../../runtime/views/resource-cache.js';
import type { GatewayDependencies } from '../../../../gateway/resource-call.js';
import { clusterStates } from './cluster-state.js';
import { federationStates } from './federation-state.js';
import { podState } from './pod-state.js';
import type { StateKind } from './state-family.js';
import { workloadStates } from './workload-state.js';
import { isDormantSpare, isSpare } from '../../../../schemas/kinds/pod/spares.js';
import type { Pod } from '../../../../schemas/meta/object.js';

const KINDS: readonly StateKind[] = [podState, ...workloadStates, ...clusterStates, ...federationStates];
/** Requests are served between batches, each of which takes a few milliseconds. */
const BATCH_OBJECTS = 100;

export class StateMetrics {
  #reading: Promise<Uint8Array[]> | undefined;

  constructor(private readonly deps: Pick<GatewayDependencies, 'caches' | 'catalog' | 'turn'>) {}

  /** Concurrent scrapes share one result, which bounds the memory that they need. */
  read(): Promise<Uint8Array[]> {
    return (this.#reading ??= this.#render().finally(() => (this.#reading = undefined)));
  }

  async #render(): Promise<Uint8Array[]> {
    const { caches, catalog } = this.deps;
    const parts: Uint8Array[][] = [];
    for (const kind of KINDS.filter(({ type }) => catalog.byType(type))) {
      const cache = await caches.of(kind.type);
      await cache.fresh(); // Without the store, a scrape must fail instead of repeating old states.
      // Alert rules would take a dormant spare for a pod that cannot start.
      const shown = cache
        .list()
        .filter((one) => !(kind.type === 'pods' && isSpare(one) && isDormantSpare(one.object as Pod)));
      parts.push(await this.#renderKind(kind, shown));
    }
    return parts.flat();
  }

  async #renderKind(kind: StateKind, entries: readonly CacheEntry[]): Promise<Uint8Array[]> {
    const chunks = kind.families.map((): Uint8Array[] => []);
    for (let at = 0; at < entries.length; at += BATCH_OBJECTS) {
      const texts = kind.families.map(() => '');
      for (const entry of entries.slice(at, at + BATCH_OBJECTS)) appendLines(kind, entry, texts);
      for (const [index, text] of texts.entries()) if (text !== '') chunks[index]!.push(Buffer.from(text));
      await new Promise<void>((resolve) => this.deps.turn.afterThisTurn(resolve));
    }
    return kind.families.flatMap(({ name, help }, index) => {
      const head = `# HELP ${name} ${help}\n# TYPE ${name} ${name.endsWith('_total') ? 'counter' : 'gauge'}\n`;
      return chunks[index]!.length === 0 ? [] : [Buffer.from(head), ...chunks[index]!];
    });
  }
}

function appendLines({ nameLabel, hasUid, families }: StateKind, entry: CacheEntry, texts: string[]): void {
  const { object, namespace, name, uid } = entry;
  const identity = labelText({ ...(namespace && { namespace }), [nameLabel]: name, ...(hasUid && { uid }) });
  for (const [index, family] of families.entries()) {
    const found = family.samples(object) ?? [];
    if (typeof found === 'number') texts[index] += `${family.name}{${identity}} ${found}\n`;
    else {
      // Objects may repeat an owner or a condition, and Prometheus rejects a repeated series.
      const unique = new Map(found.map(([value, labels]) => [labels ? `,${labelText(labels)}` : '', value]));
      for (const [labels, value] of unique) texts[index] += `${family.name}{${identity}${labels}} ${value}\n`;
    }
  }
}
