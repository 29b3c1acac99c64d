/**
 * Tracks which of an agent's reports is the newest. A report that arrives late, or is still being committed when the
 * next arrives, must not overwrite the newer one. It also remembers each pod's reported readiness, to detect when
 * another writer has changed it.
 */
import type { PodReport, ReportSerial } from '../../schemas/messages/node-link.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { Pod, PodStatus } from '../../schemas/meta/object.js';

/** Number of agent incarnations to remember, because their reports may still be in flight. */
const INCARNATIONS_MAX = 8;

export class ReportOrder {
  /** The highest serial number received from each agent incarnation. */
  readonly #newest = new Map<string, number>();
  #currentIncarnation: string | undefined;
  /** The last reported status of each pod's Ready condition, by UID. */
  readonly #ready = new Map<string, string | undefined>();

  /** Registers a report. Returns a function that checks whether it is still the newest. Call it before each commit. */
  begin(serial: ReportSerial | undefined, reports: readonly PodReport[] = []): () => boolean {
    const isNewest = this.#begin(serial);
    if (isNewest()) for (const { uid, status } of reports) this.#ready.set(uid, readinessOf(status));
    return isNewest;
  }

  #begin(serial: ReportSerial | undefined): () => boolean {
    if (!serial) return () => true;
    const { incarnation, number } = serial;
    const highest = this.#newest.get(incarnation) ?? 0;
    // A duplicate from an earlier incarnation must not displace the current one.
    if (number > highest || (number === highest && incarnation === this.#currentIncarnation))
      this.#record(incarnation, number);
    return () => this.#currentIncarnation === incarnation && this.#newest.get(incarnation) === number;
  }

  /** Returns the stored status of the Ready condition if it differs from what the agent reported. */
  foreignReadiness({ metadata, status }: Pod): string | undefined {
    const stored = readinessOf(status);
    return stored === this.#ready.get(metadata.uid) ? undefined : stored;
  }

  forget(uid: string): void {
    this.#ready.delete(uid);
  }

  #record(incarnation: string, number: number): void {
    this.#currentIncarnation = incarnation;
    this.#newest.delete(incarnation);
    this.#newest.set(incarnation, number);
    for (const oldest of this.#newest.keys()) {
      if (this.#newest.size <= INCARNATIONS_MAX) return;
      this.#newest.delete(oldest);
    }
  }
}

const readinessOf = (status: PodStatus | undefined): string | undefined =>
  conditionOf(status?.conditions, 'Ready')?.status;
