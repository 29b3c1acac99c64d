/**
 * The `account` message, which only ResourceQuota actors handle. It charges a write's resources before the write
 * happens, and corrects the usage afterwards. The reply shows which charges were accepted (kinds/quota/charges.ts).
 */
import type { Amounts } from '../kinds/quota/usage.js';

/** The resources that one write consumes. */
export interface Charge {
  /**
   * For a create, the new object's uid, by which the quota controller finds the object. For an update, any unique
   * value.
   */
  readonly id: string;
  /** The object's resource type. */
  readonly type: string;
  readonly amounts: Amounts;
}

/** The outcome of a charged write. */
export interface SettledCharge {
  readonly id: string;
  /** If false, nothing was written and the amounts are refunded. */
  readonly isUsed: boolean;
}

/** The usage that the quota controller has computed. */
export interface QuotaUsage {
  readonly hard: Amounts;
  readonly used: Amounts;
  /** IDs of the charges whose objects are included in `used`, or have since been deleted. */
  readonly seen: readonly string[];
}

/** The fields are applied in the order listed. */
export interface QuotaAccounting {
  readonly count?: QuotaUsage;
  readonly settled?: readonly SettledCharge[];
  readonly charges?: readonly Charge[];
  /** Without this, a host of release 0.3.0 records the charges under another key. */
  readonly readsStateKey?: true;
}
