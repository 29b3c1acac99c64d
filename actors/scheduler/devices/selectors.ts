/** Evaluates CEL selectors on devices. Each result is cached until the device's slice changes. */
import type { IDevice, IDeviceSelector } from '../../../schemas/api/resource-v1.js';
import type { Compilation } from '../../../schemas/cel/compile-expression.js';
import { compileSelector, deviceVariable, SELECTOR_COST_MAX } from '../../../schemas/kinds/devices/device-selector.js';
import type { Device } from './device-pool.js';

const EXPRESSIONS_MAX = 256;
/** The time to compile one character, and to set up one evaluation, in units of CEL's cost. */
const CHARACTER_COST = 20;
const EVALUATION_COST = 30;

/** Whether the device matches, or why the selector failed. */
export type Match = boolean | string;

/** The work that may still be done, in units of CEL's cost. It keeps one pod from blocking the scheduler. */
export class WorkBudget {
  constructor(private left: number) {}

  /** Throws BudgetExhausted. */
  spend(units: number): void {
    this.left -= units;
    if (this.left < 0) throw new BudgetExhausted();
  }
}

export class BudgetExhausted extends Error {}

interface Selector {
  readonly compiled: Compilation;
  readonly results: WeakMap<IDevice, Match>;
}

export class Selectors {
  readonly #known = new Map<string, Selector>();

  /** Stops at the first selector that does not match. `owner` names the selectors' object in an error. */
  match(device: Device, selectors: readonly IDeviceSelector[], owner: string, budget: WorkBudget): Match {
    for (const [i, { cel }] of selectors.entries()) {
      const match = this.#matchOne(device, cel?.expression ?? '', budget);
      if (match !== true) return match && `${owner}: selector #${i} on device ${device.id}: ${match}`;
    }
    return true;
  }

  #matchOne({ spec, pool }: Device, text: string, budget: WorkBudget): Match {
    const { compiled, results } = this.#selector(text, budget);
    if ('errors' in compiled) return `CEL compile error: ${compiled.errors.split('\n')[0]}`;
    const known = results.get(spec);
    if (known !== undefined) return known;
    const result = compiled.expression.evaluate([deviceVariable(pool.driver, spec)], SELECTOR_COST_MAX);
    let match: Match;
    if ('failure' in result) match = `CEL runtime error: ${result.failure}`;
    else match = typeof result.value === 'boolean' ? result.value : 'CEL runtime error: the result is not a bool';
    results.set(spec, match);
    budget.spend(EVALUATION_COST + result.cost);
    return match;
  }

  #selector(text: string, budget: WorkBudget): Selector {
    let selector = this.#known.get(text);
    if (!selector) {
      if (this.#known.size >= EXPRESSIONS_MAX) this.#known.delete(this.#known.keys().next().value!);
      this.#known.set(text, (selector = { compiled: compileSelector(text), results: new WeakMap() }));
      budget.spend(CHARACTER_COST * text.length);
    }
    return selector;
  }
}
