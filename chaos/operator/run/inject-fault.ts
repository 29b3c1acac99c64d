/** Sets up the fault of a case in a trial. Each is one that Kubernetes can produce. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Answer } from '../../test-cluster/proxy/api-proxy.js';
import type { Case, WriteCase } from '../cases.js';
import type { ObjectNames } from '../judge/object-names.js';
import type { Trial } from './trial.js';
import type { Write } from './write-recorder.js';

const LAG_MS = 2_000;
/** Then the caches catch up, so that an operator which conflicts with itself can finish. */
const LAGGING_MS = 10_000;
/** Lets the API server send the events that the stalled watches then lose. */
const STALL_MS = 300;
const STALLS_MAX = 20;

function statusAnswer(code: number, reason: string, message: string): Answer {
  const status = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, code };
  return { code, headers: { 'content-type': 'application/json' }, body: Buffer.from(JSON.stringify(status)) };
}

export class Fault {
  hasStruck = false;

  constructor(
    private readonly trial: Trial,
    private readonly planned: Case,
    private readonly names: ObjectNames,
  ) {}

  /** Performs the case's step with its fault. Returns the step whose end is to be judged. */
  async beginStep(): Promise<number> {
    const { planned, trial } = this;
    if (planned.fault === 'miss') return this.#missStep(planned.step);
    if (planned.fault === 'lag') this.#delayEvents(planned.type);
    else if ('place' in planned) this.#awaitWrite(planned);
    else this.#stopOperator();
    await trial.beginStep(planned.step);
    return planned.step;
  }

  endStep(): void {
    this.trial.proxy.watches.lagMsOf = () => 0;
  }

  #note(text: string): void {
    this.hasStruck = true;
    this.trial.noteFault(text);
  }

  /** The trial restarts it when it next waits, which is after the step. */
  #stopOperator(): void {
    this.trial.crashOperator();
    this.#note('the operator is killed, and is down during the next step');
  }

  #awaitWrite({ fault, place, occurrence }: WriteCase): void {
    const isAtPlace = (write: Write): boolean => this.names.placeOf(write) === place;
    this.trial.recorder.fault = {
      isBefore: fault === 'fail',
      matches: (write, earlier) => isAtPlace(write) && earlier.filter(isAtPlace).length + 1 >= occurrence,
      strike: (write) => this.#strike(fault, write),
    };
  }

  #strike(fault: WriteCase['fault'], { text }: Write): Answer | undefined {
    if (fault === 'fail') {
      this.#note(`a request gets 500, and is not stored: it ${text}`);
      return statusAnswer(500, 'InternalError', 'Internal error occurred: injected by troupe chaos operator');
    }
    if (fault === 'timeout') {
      this.#note('that write is stored, but gets 504');
      return statusAnswer(504, 'Timeout', 'Timeout: injected by troupe chaos operator');
    }
    this.trial.crashOperator();
    this.#note('the operator is killed before it gets the response');
    return undefined;
  }

  #delayEvents(type: string): void {
    const { watches } = this.trial.proxy;
    let endMs = Number.POSITIVE_INFINITY;
    watches.lagMsOf = (other) => (other === type && performance.now() < endMs ? LAG_MS : 0);
    watches.onChange = (other) => {
      if (other !== type || this.hasStruck) return;
      endMs = performance.now() + LAGGING_MS;
      this.#note(`the events of ${type} arrive ${LAG_MS / 1_000} s late`);
    };
  }

  async #missStep(step: number): Promise<number> {
    const { trial } = this;
    trial.proxy.watches.stall();
    trial.noteFault("the operator's watches stall");
    await trial.beginStep(step);
    // With a finalizer, the object cannot go while the operator sees nothing, so no second one can follow.
    const isBlocked = trial.deleted.some(({ metadata }) => metadata.finalizers?.length);
    if (!isBlocked) await trial.beginStep(step + 1);
    const { watches } = trial.proxy;
    for (let tries = 0; tries === 0 || (!watches.hasDropped && tries < STALLS_MAX); tries++) await sleep(STALL_MS);
    watches.expire();
    if (watches.hasDropped) this.#note('the watches end with 410, and the operator has to list again');
    return isBlocked ? step : step + 1;
  }
}
