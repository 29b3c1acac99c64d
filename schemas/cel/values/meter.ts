import { OverBudget } from './failure.js';

/**
 * Tracks an evaluation's cost in Kubernetes' units: one unit is a field read or ten characters processed. Code whose
 * work grows with the data must charge for it in advance.
 */
export class Meter {
  cost = 0;

  constructor(readonly limit: number) {}

  /** Throws OverBudget when the limit is exceeded. */
  charge(cost: number): void {
    this.cost += cost;
    if (this.cost > this.limit) throw new OverBudget();
  }

  /** Charges a small amount for string work that Kubernetes' cost model leaves out. */
  chargeText(length: number): void {
    if (length > 20) this.charge(length / 20);
  }
}
