/**
 * Reports pod statuses. They are computed once per event loop turn and sent in batches, with one batch in flight at a
 * time to preserve their order.
 */
import type { Logger } from '../../runtime/process/logger.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { Turn } from '../../runtime/process/turn.js';
import type { NodeUpProtocol, PodReport, ReportOutcome } from '../../schemas/messages/node-link.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { PodStatus } from '../../schemas/meta/object.js';
import { SparseSet } from '../../schemas/meta/sparse.js';
import { agentLimits } from '../agent-limits.js';
import type { PodWorker } from '../pod/pod-worker.js';
import type { NamespaceUids } from './namespace-uids.js';
import { stackOf } from '../../schemas/stacks/stack-labels.js';
import type { UnclaimedVolumes } from '../volumes/unclaimed-volumes.js';
import { skipItem, tryItem } from '../../runtime/process/skipped-items.js';
import { sendApart } from './send-apart.js';

export interface StatusReporterOptions {
  readonly clock: Clock;
  readonly turn: Turn;
  readonly logger: Logger;
  report(message: Parameters<NodeUpProtocol['report']>[0]): Promise<{ outcomes: ReportOutcome[] }>;
  readonly namespaceUids?: NamespaceUids;
  readonly unclaimed?: UnclaimedVolumes | undefined;
  /** Called when a request has failed. The reports are retried after `resume`. */
  onLost(error: Error): void;
}

interface Reported {
  readonly actor: PodWorker;
  readonly report: PodReport;
}

export class StatusReporter {
  readonly #dirty = new Set<PodWorker>();
  readonly #acknowledged = new WeakMap<PodWorker, PodStatus>();
  /** Pods whose report was rejected and will be retried after a delay. */
  readonly #rejected = new SparseSet<PodWorker>();
  /** The pods of the batch in flight, and the readiness that the control plane has last shown for each meanwhile. */
  readonly #inFlight = new Map<PodWorker, string | undefined>();
  #whenQuiet: ((allReported: boolean) => void)[] = [];
  #scheduled = false;
  #sending = false;
  #connected = false;
  /** A report was rejected with a retryable error. */
  #isDelayed = false;
  /** Incremented by `reportAll`. Responses to batches sent before that do not count as acknowledgments. */
  #round = 0;

  constructor(private readonly options: StatusReporterOptions) {}

  changed(actor: PodWorker): void {
    this.#dirty.add(actor);
    this.#schedule();
  }

  forget(actor: PodWorker): void {
    this.#dirty.delete(actor);
  }

  /**
   * Compares with the status that the control plane has stored. If something else changed the pod's readiness, because
   * its node was considered lost, the actual status is reported again.
   */
  stored(actor: PodWorker, status: PodStatus | undefined): void {
    if (this.#inFlight.has(actor)) return void this.#inFlight.set(actor, readinessOf(status));
    const acknowledged = this.#acknowledged.get(actor);
    if (acknowledged === undefined || readinessOf(acknowledged) === readinessOf(status)) return;
    this.#reportAgain(actor);
    this.#schedule();
  }

  /** Makes the next batch include the pod, even if its status has not changed. */
  #reportAgain(actor: PodWorker): void {
    this.#acknowledged.delete(actor);
    this.#dirty.add(actor);
  }

  /** Sends the pending reports after the agent has registered. */
  resume(): void {
    this.#connected = true;
    this.#schedule();
  }

  pause(): void {
    this.#connected = false;
  }

  /**
   * Reports all pods again, after the store may have lost its latest commits. Resolves to false if the connection was
   * lost or the control plane could not accept the reports.
   */
  reportAll(actors: Iterable<PodWorker>): Promise<boolean> {
    for (const actor of actors) this.#reportAgain(actor);
    this.#isDelayed = false;
    this.#round++;
    if (this.#dirty.size === 0) return Promise.resolve(true);
    const quiet = new Promise<boolean>((resolve) => this.#whenQuiet.push(resolve));
    this.#schedule();
    return quiet;
  }

  #settleQuiet(): void {
    if (this.#connected && (this.#dirty.size > 0 || this.#sending)) return;
    for (const resolve of this.#whenQuiet.splice(0)) resolve(this.#connected && !this.#isDelayed);
  }

  #schedule(): void {
    if (this.#scheduled || this.#sending || !this.#connected || this.#dirty.size === 0) return;
    this.#scheduled = true;
    this.options.turn.afterThisTurn(() => {
      this.#scheduled = false;
      if (!this.#sending && this.#connected) void this.#send();
    });
  }

  #collect(): Reported[] {
    const batch: Reported[] = [];
    let characters = 0;
    for (const actor of this.#dirty) {
      if (batch.length >= agentLimits.reportsPerAskMax || characters >= agentLimits.reportCharactersPerAskMax) break;
      this.#dirty.delete(actor);
      if (!actor.reportable) continue;
      const status = tryItem('pod-status', `pods/${actor.key}`, () => actor.status());
      if (!status) continue;
      if (deepEqual(this.#acknowledged.get(actor), status)) {
        actor.markReported(status);
        continue;
      }
      const { namespace = '', name, uid } = actor.pod.metadata;
      const { namespaceUids, unclaimed } = this.options;
      const isUnknown = namespaceUids !== undefined && namespaceUids.of(actor) === undefined;
      const report: PodReport = { namespace, name, uid, status, ...(isUnknown && { wantsNamespaceUid: true }) };
      if (stackOf(actor.pod) !== undefined && unclaimed?.isUsedBy(uid)) report.hasUnclaimedVolumes = true;
      batch.push({ actor, report });
      characters += JSON.stringify(status).length;
    }
    return batch;
  }

  async #send(): Promise<void> {
    const batch = this.#collect();
    if (batch.length === 0) return this.#settleQuiet();
    this.#sending = true;
    for (const { actor, report } of batch) this.#inFlight.set(actor, readinessOf(report.status));
    const round = this.#round;
    const send = async (some: readonly Reported[]): Promise<void> => {
      const { outcomes } = await this.options.report({ reports: some.map(({ report }) => report) });
      if (round === this.#round) for (const [index, sent] of some.entries()) this.#settle(sent, outcomes[index]);
    };
    try {
      await sendApart(batch, send, (sent, message) => {
        skipItem('pod-status', `pods/${sent.actor.key}`, message);
        this.#settle(sent, { kind: 'refused', code: 400, reason: 'BadRequest', message });
      });
    } catch (error) {
      for (const { actor } of batch) this.#reportAgain(actor);
      this.#connected = false;
      this.options.onLost(error as Error);
    } finally {
      this.#inFlight.clear();
      this.#sending = false;
      this.#schedule();
      this.#settleQuiet();
    }
  }

  #settle({ actor, report }: Reported, outcome: ReportOutcome | undefined): void {
    if (outcome?.kind === 'refused') {
      const { code, reason, message } = outcome;
      this.#isDelayed ||= code >= 429;
      this.options.logger.warn(
        { pod: actor.key, code, reason, message },
        'the control plane rejected a pod status; will retry',
      );
      this.#acknowledged.delete(actor);
      if (this.#rejected.has(actor)) return;
      this.#rejected.add(actor);
      this.options.clock.after(agentLimits.reconnectMaxMs, () => {
        this.#rejected.delete(actor);
        if (actor.reportable) this.changed(actor);
      });
      return;
    }
    if (outcome?.kind === 'ok' && outcome.namespaceUid) this.options.namespaceUids?.set(actor, outcome.namespaceUid);
    this.#acknowledged.set(actor, report.status);
    actor.markReported(report.status);
    // Another writer may have come after the commit, and its change before this reply.
    if (this.#inFlight.get(actor) !== readinessOf(report.status)) this.#reportAgain(actor);
    this.#inFlight.delete(actor);
  }
}

const readinessOf = (status: PodStatus | undefined): string | undefined =>
  conditionOf(status?.conditions, 'Ready')?.status;
