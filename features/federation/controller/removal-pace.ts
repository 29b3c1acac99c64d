/** Spreads the removal of one workload from deselected sites or members over time, so that a mistake can be undone. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { RolloutPolicy } from '../../../schemas/federation/placement.js';
import { scaled } from '../../../actors/controllers/workloads/rollout-math.js';
import { problemOf } from './problems.js';

/** Longer than one command takes to relabel all sites. */
const STEP_MS = 30_000;

export interface Removal {
  readonly name: string;
  /** It waits for one step first, because labels have changed, and those of others may follow. */
  readonly isDelayed: boolean;
}

export class RemovalPace {
  #dueMs = new Map<string, number>();
  #step = { endMs: Number.NEGATIVE_INFINITY, names: new Set<string>() };

  constructor(private readonly clock: Clock) {}

  /** Returns those of `removals` that must still wait. `staying` counts the selected sites or members. */
  hold(removals: readonly Removal[], staying: number, policy: RolloutPolicy | undefined) {
    const nowMs = this.clock.monotonic();
    const dueOf = ({ name, isDelayed }: Removal) => this.#dueMs.get(name) ?? nowMs + (isDelayed ? STEP_MS : 0);
    this.#dueMs = new Map(removals.map((one) => [one.name, dueOf(one)]));
    if (nowMs >= this.#step.endMs || this.#step.names.size === 0)
      this.#step = { endMs: nowMs + STEP_MS, names: new Set() };
    const [{ endMs, names }, limit] = [this.#step, policy?.maxUnavailable];
    const room = limit === undefined ? Infinity : Math.max(1, scaled(limit, staying + removals.length, false));
    const held = new Set<string>();
    let recheckMs = Infinity;
    for (const [name, dueMs] of this.#dueMs) {
      if (dueMs <= nowMs && (names.has(name) || names.size < room)) names.add(name);
      else {
        held.add(name);
        recheckMs = Math.min(recheckMs, (dueMs > nowMs ? dueMs : endMs) - nowMs);
      }
    }
    return { held, recheckMs: Math.ceil(recheckMs) };
  }
}

export const deselectionProblems = (held: ReadonlySet<string>) =>
  problemOf('Deselected', [...held], (names) => `no longer selected, and about to stop in ${names}`);
