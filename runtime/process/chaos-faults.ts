/** Holds the active faults of one process's bus and applies them to messages. Every fault expires by itself. */
import { matchesSubject } from '../../bus/subject-pattern.js';
import { BadRequestError, TooManyRequestsError } from '../../schemas/errors.js';
import { type ActiveFault, type BusFault, chaosLimits as limits } from '../../schemas/messages/chaos.js';
import type { Clock } from './clock.js';
import type { Random } from './random.js';

/** What happens to one message in one direction. */
export interface FaultOutcome {
  readonly isLost: boolean;
  readonly isDoubled: boolean;
  readonly delayMs: number;
}

interface Active {
  readonly fault: BusFault;
  readonly untilMs: number;
  struck: number;
}

const untouched: FaultOutcome = { isLost: false, isDoubled: false, delayMs: 0 };

export class ChaosFaults {
  #active: Active[] = [];
  #held = 0;

  constructor(
    private readonly clock: Clock,
    private readonly random: Pick<Random, 'next'>,
  ) {}

  /**
   * Throws BadRequestError if the fault is invalid or exceeds a limit, and TooManyRequestsError if too many are active.
   */
  add(fault: BusFault): void {
    assertBounded(fault);
    this.#prune();
    if (this.#active.length >= limits.faultsMax)
      throw new TooManyRequestsError(`the maximum of ${limits.faultsMax} faults is already active`);
    this.#active.push({ fault, untilMs: this.clock.monotonic() + fault.forMs, struck: 0 });
  }

  /** Removes all faults and returns those that were active. */
  clear(): readonly ActiveFault[] {
    const ended = this.active();
    this.#active = [];
    return ended;
  }

  active(): readonly ActiveFault[] {
    this.#prune();
    const nowMs = this.clock.monotonic();
    return this.#active.map(({ fault, untilMs, struck }) => ({
      ...fault,
      leftMs: Math.round(untilMs - nowMs),
      struck,
    }));
  }

  /** Makes one random draw for each active fault that matches the subject. */
  outcomeFor(subject: string): FaultOutcome {
    if (this.#active.length === 0 || isExempt(subject)) return untouched;
    this.#prune();
    let [isLost, isDoubled, delayMs] = [false, false, 0];
    for (const active of this.#active) {
      const { effect, rate, delayMs: max, subject: pattern } = active.fault;
      if (!matchesPattern(pattern, subject) || this.random.next() >= rate) continue;
      active.struck++;
      if (effect === 'drop') isLost = true;
      else if (effect === 'duplicate') isDoubled = true;
      else delayMs += this.random.next() * max;
    }
    return { isLost, isDoubled, delayMs: this.#held < limits.heldMax ? delayMs : 0 };
  }

  /** Counts the delayed messages, so that `outcomeFor` can bound their number. */
  async trackDelayed<T>(work: () => Promise<T>): Promise<T> {
    this.#held++;
    try {
      return await work();
    } finally {
      this.#held--;
    }
  }

  #prune(): void {
    const nowMs = this.clock.monotonic();
    if (this.#active.some(({ untilMs }) => untilMs <= nowMs))
      this.#active = this.#active.filter(({ untilMs }) => untilMs > nowMs);
  }
}

const matchesPattern = (pattern: string, subject: string): boolean =>
  pattern === '>' || matchesSubject(pattern, subject);

/** Chaos and admin subjects are exempt, so that an operator can always inspect the cluster and remove faults. */
function isExempt(subject: string): boolean {
  return /^(ask\.)?(chaos|admin)(\.|$)|\.chaos$/.test(subject);
}

function assertBounded({ effect, subject, rate, delayMs, forMs }: BusFault): void {
  const inside = (value: number, max: number) => Number.isFinite(value) && value >= 0 && value <= max;
  if (!['drop', 'delay', 'duplicate'].includes(effect)) throw new BadRequestError(`unknown fault ${effect}`);
  if (typeof subject !== 'string' || !/^[\w*>-]+(\.[\w*>-]+)*$/.test(subject) || subject.length > 200)
    throw new BadRequestError(`${JSON.stringify(subject)} is not a valid bus subject`);
  if (!inside(rate, 1)) throw new BadRequestError('the rate must be a number from 0 to 1');
  if (!inside(forMs, limits.forMsMax))
    throw new BadRequestError(`a fault can last at most ${limits.forMsMax / 60_000} minutes`);
  if (!inside(delayMs, limits.delayMsMax))
    throw new BadRequestError(`a message can be delayed by at most ${limits.delayMsMax / 1_000} s`);
}
