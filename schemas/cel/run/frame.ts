import { Meter } from '../values/meter.js';
import type { Value } from '../values/value.js';

/** The state of one evaluation: its cost budget, and a slot for each variable. */
export class Frame extends Meter {
  constructor(
    limit: number,
    readonly slots: (Value | undefined)[],
  ) {
    super(limit);
  }
}

/** A compiled node. Throws Failure or OverBudget. */
export type Run = (frame: Frame) => Value;
