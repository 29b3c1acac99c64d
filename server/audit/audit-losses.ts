/** Counts audit events that a backend dropped, for `/metrics`, and reports them in the process log. */
import type { ProcessContext } from '../process/process-ports.js';
import { counter, type Family, point } from '../../runtime/metrics/prometheus-text.js';

/** Limits how often drops are logged, because a full disk would otherwise flood the process log too. */
const LOG_INTERVAL_MS = 60_000;

/** The values of the `plugin` label in Kubernetes' audit metrics. */
type Plugin = 'log' | 'webhook';

export class AuditLosses {
  readonly #lost = new Map<Plugin, number>();
  readonly #lastLoggedMs = new Map<Plugin, number>();

  constructor(private readonly context: Pick<ProcessContext, 'clock' | 'logger'>) {}

  /** Returns the callback through which a backend reports dropped events. `place` is the backend's destination. */
  reporterFor(plugin: Plugin, place: string): (events: number, cause: Error) => void {
    this.#lost.set(plugin, 0);
    return (events, { message: error }) => {
      const lost = this.#lost.get(plugin)! + events;
      this.#lost.set(plugin, lost);
      const now = this.context.clock.monotonic();
      if (now - (this.#lastLoggedMs.get(plugin) ?? Number.NEGATIVE_INFINITY) < LOG_INTERVAL_MS) return;
      this.#lastLoggedMs.set(plugin, now);
      this.context.logger.error({ place, lost, error }, 'failed to write audit events, dropping them');
    };
  }

  /** Uses Kubernetes' metric name. */
  family(): Family {
    const points = Array.from(this.#lost, ([plugin, lost]) => point(lost, { plugin }));
    return counter('apiserver_audit_error_total', 'Events that were lost.', points);
  }
}
