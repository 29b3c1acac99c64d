/** Sends the statuses of Works to the hub in batches. Only the latest status of each Work waits, so the queue is bounded. */
import { memberLimits, type MemberUpProtocol, type WorkReport } from '../../../schemas/messages/member-link.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';

export interface StatusReporterDependencies {
  readonly session: string;
  readonly send: MemberUpProtocol['report'];
  /** Whether the hub has another version of the Work, and so would reject its status. */
  readonly isWithheld: (name: string) => boolean;
  /** The hub has received every status again, after it may have missed some. */
  readonly onCaughtUp: () => void;
}

export class StatusReporter {
  readonly #latest = new Map<string, WorkReport>();
  readonly #waiting = new Set<string>();
  /** Sent again after the next heartbeat. */
  readonly #failed = new Set<string>();
  #serial = 0;
  #isSending = false;
  #isOffline = true;
  #isBehind = true;

  constructor(private readonly deps: StatusReporterDependencies) {}

  get isBehind(): boolean {
    return this.#isBehind;
  }

  set(report: WorkReport): void {
    if (deepEqual(report, this.#latest.get(report.name))) return;
    this.#latest.set(report.name, report);
    this.#waiting.add(report.name);
    void this.#send();
  }

  forget(name: string): void {
    for (const names of [this.#latest, this.#waiting, this.#failed]) names.delete(name);
  }

  /** For a hub that may have lost statuses. */
  resendAll(): void {
    for (const name of this.#latest.keys()) this.#waiting.add(name);
    this.#isBehind = true;
    void this.#send();
  }

  /** Call after each successful heartbeat. */
  retry(): void {
    this.#isOffline = false;
    for (const name of this.#failed) this.#waiting.add(name);
    this.#failed.clear();
    void this.#send();
  }

  async #send(): Promise<void> {
    if (this.#isSending || this.#isOffline) return;
    this.#isSending = true;
    while (this.#waiting.size > 0 && !this.#isOffline) await this.#sendBatch();
    this.#isSending = false;
    if (!this.#isBehind || this.#isOffline) return;
    this.#isBehind = false;
    this.deps.onCaughtUp();
  }

  async #sendBatch(): Promise<void> {
    const { session, send, isWithheld } = this.deps;
    const reports: WorkReport[] = [];
    let chars = 0;
    for (const name of this.#waiting) {
      if (reports.length === memberLimits.reportsMax || chars >= memberLimits.reportsChars) break;
      this.#waiting.delete(name);
      if (isWithheld(name)) this.#failed.add(name);
      else {
        reports.push(this.#latest.get(name)!);
        chars += JSON.stringify(reports.at(-1)).length;
      }
    }
    if (reports.length === 0) return;
    const reply = await send({ session, serial: ++this.#serial, reports }).catch(() => undefined);
    if (!reply) this.#isOffline = this.#isBehind = true;
    for (const name of reply?.failed ?? reports.map((report) => report.name))
      if (this.#latest.has(name)) this.#failed.add(name);
  }
}
