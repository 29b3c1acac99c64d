/** Obeys what the control plane says of the node's pods, in its order: nothing is stopped before the control plane knows what runs here. */
import type { Clock } from '../../runtime/process/clock.js';
import type { DesiredPods, PodReport, ReportOutcome } from '../../schemas/messages/node-link.js';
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

export interface PodOrdersParts {
  readonly incarnation: string;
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

export class PodOrders {
  /** The newest generation of pods that somebody has spoken of. */
  #heardGeneration = 0;
  /** The generation at which everything that runs here was reported. */
  #toldGeneration = 0;
  #isTellingAll = false;
  /** Batches of reports sent so far. */
  #reports = 0;

  constructor(private readonly parts: PodOrdersParts) {}

  /** What is known to be wanted: at a start what was saved, until somebody says otherwise. */
  resume(): void {
    this.#obey({ kind: 'obey', pods: [...this.parts.desired.pods.values()], removed: [] });
  }

  /** A larger generation may have lost what runs here: everything is reported again before anything is stopped. `isAnswer`: to a register. */
  replace(desired: DesiredPods, isAnswer = false): void {
    const obey = () => {
      const verdict = this.parts.desired.replace(desired);
      if (isAnswer || verdict.kind === 'obey') this.#knowsAll();
      this.#obey(verdict);
    };
    const generation = desired.storeGeneration;
    this.#heardGeneration = Math.max(this.#heardGeneration, generation);
    const raised = generation > this.parts.desired.storeGeneration && generation > this.#toldGeneration;
    if (!raised || this.parts.pods.size === 0) return obey();
    // Pods whose end the store has forgotten are wanted again. Where others have their room by now they are refused first, or the others would find none in the books.
    this.#obey({ kind: 'obey', pods: this.parts.desired.join(desired), removed: [] });
    // What is told now comes before the agent's own probes have decided.
    for (const { metadata, status } of desired.pods) this.parts.pods.get(metadata.uid)?.learn(status);
    void this.#tellAll(generation);
  }

  change(changed: ChangedPods): void {
    const verdict = this.parts.desired.change(changed);
    if (verdict.kind === 'gap') void this.parts.registration.beat();
    else this.#obey(verdict);
  }

  async report(message: { reports: PodReport[] }): Promise<{ outcomes: ReportOutcome[] }> {
    const { desired, incarnation, link, saver } = this.parts;
    const ends = message.reports.filter(({ status }) => isTerminalPhase(status.phase));
    if (ends.length > 0) await this.#saveEnds(ends);
    const serial = { incarnation, number: ++this.#reports };
    const answer = await link.ask('report', { ...message, serial, storeGeneration: this.#heardGeneration });
    for (const [index, { uid, status }] of message.reports.entries()) {
      if (answer.outcomes[index]?.kind !== 'ok' || !desired.told(uid, status)) continue;
      if (isTerminalPhase(status.phase)) saver.saveSoon();
      else saver.saveLater();
    }
    return answer;
  }

  /** A pod that is known to have ended is replaced. So its end is saved before it is told, or an agent that starts anew would run it beside its successor. */
  #saveEnds(ends: readonly PodReport[]): Promise<void> {
    const { desired, saver } = this.parts;
    for (const { uid, status } of ends) desired.told(uid, status);
    saver.saveSoon();
    return saver.saved();
  }

  /** What is reported may bring back pods whose binds the store had lost: only what is desired afterwards is obeyed. */
  async #tellAll(generation: number): Promise<void> {
    if (this.#isTellingAll) return;
    this.#isTellingAll = true;
    const { clock, pods, registration, reporter } = this.parts;
    const isTold = await reporter.reportAll(pods.all());
    this.#isTellingAll = false;
    if (isTold) this.#toldGeneration = generation;
    if (isTold || registration.isRegistered)
      clock.after(isTold ? 0 : agentLimits.reconnectMs, () => void registration.register());
  }

  /** It is known which pods are wanted: before that, what nobody has begun yet would look like an orphan. */
  #knowsAll(): void {
    this.parts.adoption.answered();
    if (this.parts.machine.connected) this.parts.pods.removeOrphans();
  }

  #obey(verdict: Verdict): void {
    if (verdict.kind !== 'obey') return;
    this.parts.saver.saveSoon();
    if (this.parts.machine.connected) this.parts.pods.obey(verdict.pods, verdict.removed);
  }
}
