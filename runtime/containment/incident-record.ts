/**
 * Shares incidents through one record in the store. It is no API object, because it must be read before any view or
 * admission policy runs. A process keeps its own incidents until it has read them back, since concurrent writers
 * overwrite each other. One that is lost nevertheless only costs another incident.
 */
import type { Clock, Timer } from '../process/clock.js';
import type { SnapshotStore } from '../snapshots/snapshot-store.js';
import type { Containment } from './containment.js';
import { idOf, type Incident, mergeIncidents } from './incidents.js';

export interface IncidentRecordDependencies {
  readonly store: Pick<SnapshotStore, 'getRecord' | 'putRecord'>;
  readonly clock: Clock;
  readonly containment: Containment;
  /** Set in a gateway, which cannot write to the store. */
  readonly sendToHosts?: ((incidents: readonly Incident[]) => Promise<unknown>) | undefined;
  /** Called when all added incidents are in the store. */
  readonly onStored: () => void;
}

const RECORD = 'containment/incidents';
const POLL_MS = 2_000;

export class IncidentRecord {
  #pending: readonly Incident[] = [];
  #text = '[]';
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(private readonly deps: IncidentRecordDependencies) {}

  /** They count from the next refresh. */
  add(incidents: readonly Incident[]): void {
    this.#pending = mergeIncidents(this.#pending, incidents);
  }

  /** Throws if the store cannot be read. A failed write is repeated by the next refresh. */
  async refresh(): Promise<void> {
    const { store, containment, sendToHosts, onStored } = this.deps;
    const bytes = await store.getRecord(RECORD);
    const text = bytes ? Buffer.from(bytes).toString() : '[]';
    if (text === this.#text && this.#pending.length === 0) return;
    this.#text = text;
    const stored = JSON.parse(text) as Incident[];
    const all = mergeIncidents(stored, this.#pending);
    containment.setIncidents(all);
    const storedIds = new Set(stored.map(idOf));
    this.#pending = all.filter((incident) => !storedIds.has(idOf(incident)));
    if (this.#pending.length === 0) return onStored();
    await (sendToHosts?.(this.#pending) ?? store.putRecord(RECORD, Buffer.from(JSON.stringify(all)))).catch(() => {});
  }

  follow(): void {
    if (this.#isStopped) return;
    const next = (): void => this.follow(); // The store reports its own outages.
    this.#timer = this.deps.clock.after(POLL_MS, () => void this.refresh().then(next, next));
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }
}
