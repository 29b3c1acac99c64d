/** Carries the extension's calls to the API and to the fake, and injects the plan's faults into them. */
import { sleep } from '../../../runtime/process/clock.js';
import type { SeededRandom } from '../../world/seeded-random.js';
import type { RunContext } from '../findings/run-context.js';
import type { CallFault } from '../plan/plan.js';
import type { ExtensionProcess } from './extension-process.js';
import { inScope } from './user-scope.js';

export interface Call {
  /** Completes "it tries to", such as `create ConfigMap default/a`. Without it, the call is given no faults. */
  readonly intent: string | undefined;
  /** Whether the caller can be paused while the call is on its way. */
  readonly canPause?: boolean;
  /** Whether the call has taken effect already, so that only its response can fail. */
  readonly hasBegun?: boolean;
}

export interface FaultTargets {
  crash(process: ExtensionProcess): void;
  pause(process: ExtensionProcess): void;
  /** What loses a response holds up the watches on the same connection too. */
  stallWatches(): void;
  restartApi(): void;
}

const never = <T>(): Promise<T> => new Promise(() => {});

function applies(type: CallFault['type'], { canPause = false, hasBegun = false }: Call): boolean {
  if (type === 'pause') return canPause;
  return !(hasBegun && (type === 'crash-before' || type === 'fail'));
}

export class FaultInjector {
  /** How many faults have occurred. */
  count = 0;
  /** When the extension last made a call that could have been given a fault. */
  lastCallMs = 0;
  #armed: { readonly type: CallFault['type']; remaining: number }[] = [];
  readonly #random: SeededRandom;

  constructor(
    private readonly run: RunContext,
    private readonly targets: FaultTargets,
  ) {
    this.#random = run.world.random('latency');
  }

  arm({ type, at }: CallFault): void {
    this.#armed.push({ type, remaining: at });
  }

  disarm(): void {
    this.#armed = [];
  }

  record(text: string): void {
    this.count++;
    this.run.story.add('FAULT', text);
  }

  /** `effect` runs when the call arrives, even if the caller has crashed since. A dead caller gets no response. */
  async perform<T>(process: ExtensionProcess, call: Call, effect: (isLate: boolean) => Promise<T>): Promise<T> {
    const { life, name } = process;
    if (!life.isAlive) return never();
    const fault = life.isFrozen ? undefined : this.#nextFault(call);
    if (fault === 'crash-before') {
      this.record(`${name} crashes before it can ${call.intent}`);
      this.targets.crash(process);
      return never();
    }
    if (fault === 'pause') {
      this.record(`${name} freezes while its request to ${call.intent} is on its way`);
      this.targets.pause(process);
    }
    const isLate = life.isFrozen;
    if (isLate) await sleep(life.clock, 0);
    await sleep(this.run.world.nature.clock, this.#latencyMs(call));
    if (fault === 'fail') this.record(`the attempt of ${name} to ${call.intent} fails`);
    const outcome =
      fault === 'fail' ? Promise.reject(new Error('connection refused')) : inScope(undefined, () => effect(isLate));
    // The stall must begin before the call's own watch event is sent.
    if (fault === 'lose-response') this.targets.stallWatches();
    await outcome.catch(() => {});
    this.#injectAfter(fault, process, call);
    await sleep(life.clock, this.#latencyMs(call));
    if (fault === 'lose-response' || fault === 'restart-api') throw new Error('connection reset');
    return outcome;
  }

  #injectAfter(fault: CallFault['type'] | undefined, process: ExtensionProcess, { intent }: Call): void {
    if (fault === 'lose-response') this.record(`${process.name} gets no response to its request to ${intent}`);
    if (fault === 'restart-api') this.targets.restartApi();
    if (fault !== 'crash-after' || !process.life.isAlive) return;
    this.record(`${process.name} crashes right after its request to ${intent}`);
    this.targets.crash(process);
  }

  /** Renewals of the Lease draw no random numbers, so that they do not change the timing of other calls. */
  #latencyMs({ intent }: Call): number {
    return intent === undefined ? 1 : 1 + this.#random.next();
  }

  #nextFault(call: Call): CallFault['type'] | undefined {
    if (call.intent === undefined) return undefined;
    this.lastCallMs = this.run.world.elapsedMs;
    const candidates = this.#armed.filter(({ type }) => applies(type, call));
    for (const candidate of candidates) candidate.remaining--;
    const due = candidates.find(({ remaining }) => remaining <= 0);
    this.#armed = this.#armed.filter((armed) => armed !== due);
    return due?.type;
  }
}
