/**
 * Applies the control plane's pod messages in order. No pod is stopped before the control plane knows what runs on this
 * node.
 */
import type { Clock } from '../../runtime/process/clock.js';
import type { DesiredPods, PodReport, ReportOutcome, ReportSerial } from '../../schemas/messages/node-link.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { PodStatus } from '../../schemas/meta/object.js';
import { isTerminalPhase } from '../../schemas/meta/pod-phase.js';
import type { Adoption } from './adoption.js';
import { agentLimits } from '../agent-limits.js';
import type { ChangedPods, DesiredState, Verdict } from './desired-state.js';
import type { Machine } from './machine.js';
import type { NodePods } from './node-pods.js';
import type { Registration } from './registration.js';
import type { StateSaver } from './state-saver.js';
import type { StatusReporter } from './status-reporter.js';
import type { UpLink } from './up-link.js';

export interface PodSyncDependencies {
  readonly nextReportSerial: () => ReportSerial;
  readonly clock: Clock;
  readonly link: UpLink;
  readonly machine: Machine;
  readonly adoption: Adoption;
  readonly desired: DesiredState;
  readonly saver: StateSaver;
  readonly pods: NodePods;
  readonly reporter: StatusReporter;
  readonly registration: Registration;
}

/** Bounds `#earlyChanges`. Beyond it, the next heartbeat requests a snapshot. */
const EARLY_CHANGES_MAX = 64;

export class PodSync {
  /** The newest store generation seen in any message. */
  #seenGeneration = 0;
  /** The store generation for which all running pods have been reported. */
  #reportedGeneration = 0;
  #isReportingAll = false;
  /** Changes that may have overtaken the response to a registration, which travels in pieces if it is large. */
  readonly #earlyChanges: ChangedPods[] = [];

  constructor(private readonly deps: PodSyncDependencies) {}

  /** Applies the known desired pods. At startup these are the saved ones, until the control plane sends newer ones. */
  resume(): void {
    this.#apply({ kind: 'obey', pods: [...this.deps.desired.pods.values()], removed: [] });
  }

  /**
   * Applies a full list of pods. A higher store generation may have lost pods that run here, so all pods are reported
   * again before any is stopped. `isAnswer` is true for the response to a registration.
   */
  replace(desired: DesiredPods, isAnswer = false): void {
    const earlyChanges = this.#earlyChanges.splice(0);
    const obey = () => {
      const verdict = this.deps.desired.replace(desired);
      if (verdict.kind === 'obey') this.deps.machine.isAheadOfStore = false;
      if (isAnswer || verdict.kind === 'obey') this.#markSynced();
      this.#apply(verdict);
      for (const changed of earlyChanges) if (changed.after === this.deps.desired.revision) this.change(changed);
    };
    const generation = desired.storeGeneration;
    this.#seenGeneration = Math.max(this.#seenGeneration, generation);
    const bumped = generation > this.deps.desired.storeGeneration && generation > this.#reportedGeneration;
    if (!bumped || this.deps.pods.size === 0) return obey();
    // Pods whose termination the store has forgotten are desired again. If other pods have taken their resources, they
    // must be rejected first; otherwise the control plane's accounting would have no room for the others.
    this.#apply({ kind: 'obey', pods: this.deps.desired.join(desired), removed: [] });
    // Adopt the stored probe results, since the report is sent before the agent's own probes have any.
    for (const { metadata, status } of desired.pods) this.deps.pods.get(metadata.uid)?.observeStatus(status);
    void this.#reportAll(generation);
  }

  /** Removes all pods from this machine without telling the control plane, for which they run on another. */
  abandon(): void {
    this.#apply(this.deps.desired.clear());
    this.#markSynced();
  }

  change(changed: ChangedPods): void {
    const verdict = this.deps.desired.change(changed);
    if (verdict.kind !== 'gap') return this.#apply(verdict);
    if (this.#earlyChanges.push(changed) > EARLY_CHANGES_MAX) this.#earlyChanges.shift();
    void this.deps.registration.sendHeartbeat();
  }

  async report(message: { reports: PodReport[] }): Promise<{ outcomes: ReportOutcome[] }> {
    const { desired, nextReportSerial, link, saver } = this.deps;
    const terminalReports = message.reports.filter(({ status }) => isTerminalPhase(status.phase));
    if (terminalReports.length > 0) await this.#saveTerminal(terminalReports);
    const serial = nextReportSerial();
    const answer = await link.ask('report', { ...message, serial, storeGeneration: this.#seenGeneration });
    for (const [index, { uid, status }] of message.reports.entries()) {
      // Readiness is saved promptly, because a restarted agent trusts it until its probe reaches a threshold.
      const hasReadinessChanged = areContainersReady(desired.pods.get(uid)?.status) !== areContainersReady(status);
      if (answer.outcomes[index]?.kind !== 'ok' || !desired.recordStatus(uid, status)) continue;
      if (isTerminalPhase(status.phase) || hasReadinessChanged) saver.scheduleSave();
      else saver.saveLater();
    }
    return answer;
  }

  /**
   * Persists terminal statuses before they are reported. A pod reported as terminal gets replaced, and a restarted
   * agent would otherwise run it alongside its replacement.
   */
  #saveTerminal(terminalReports: readonly PodReport[]): Promise<void> {
    const { desired, saver } = this.deps;
    for (const { uid, status } of terminalReports) desired.recordStatus(uid, status);
    saver.scheduleSave();
    return saver.flush();
  }

  /**
   * Reports all pods and then registers again. The reports may restore bindings that the store lost, so only the list
   * received afterwards is applied.
   */
  async #reportAll(generation: number): Promise<void> {
    if (this.#isReportingAll) return;
    this.#isReportingAll = true;
    const { clock, pods, registration, reporter } = this.deps;
    const isReported = await reporter.reportAll(pods.all());
    this.#isReportingAll = false;
    if (isReported) this.#reportedGeneration = generation;
    if (isReported || registration.isRegistered)
      clock.after(isReported ? 0 : agentLimits.reconnectMs, () => void registration.register());
  }

  /** Called once the desired pods are known. Before that, any pod without a worker would look like an orphan. */
  #markSynced(): void {
    this.deps.adoption.markSynced();
    if (this.deps.adoption.isListed) this.deps.pods.removeOrphans();
  }

  #apply(verdict: Verdict): void {
    if (verdict.kind !== 'obey') return;
    this.deps.saver.scheduleSave();
    if (this.deps.adoption.isListed) this.deps.pods.apply(verdict.pods, verdict.removed);
  }
}

const areContainersReady = (status: PodStatus | undefined): boolean =>
  conditionOf(status?.conditions, 'ContainersReady')?.status === 'True';
