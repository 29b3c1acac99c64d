/** A plan is all that happens to an extension in one run. It is plain data, so that steps can be removed from it. */
import type { Manifest } from '../../../sdk/definitions/kind.js';

export type Action =
  | { readonly type: 'create' | 'edit' | 'recreate'; readonly object: Manifest }
  | { readonly type: 'delete'; readonly object: Manifest; readonly isForeground: boolean }
  | { readonly type: 'delete-all' }
  /** `pick` selects one of the candidates that exist at that time. */
  | { readonly type: 'delete-child' | 'edit-child' | 'replace-input' | 'relabel-node'; readonly pick: number }
  /** Sends an object through an admission rule. */
  | { readonly type: 'submit'; readonly object: Manifest; readonly expected: 'admitted' | 'rejected' | undefined }
  | { readonly type: 'skip-time'; readonly ms: number }
  /** Restarts the extension in a settled cluster, which should change nothing. */
  | { readonly type: 'restart' }
  /** Lets time pass in a control run, to observe what the extension changes by itself. */
  | { readonly type: 'idle'; readonly ms: number };

/** A fault that hits the extension's `at`-th call from now, to the API or to the fake. */
export interface CallFault {
  readonly type: 'crash-before' | 'crash-after' | 'fail' | 'lose-response' | 'pause' | 'restart-api';
  readonly at: number;
}

export type Fault =
  | CallFault
  /** The extension is down while the action is performed. */
  | { readonly type: 'down' }
  | { readonly type: 'delay-watch'; readonly pick: number; readonly ms: number }
  | { readonly type: 'break-watches' };

export interface Step {
  /** Begins just before the action, and lasts until the cluster next settles at the latest. */
  readonly fault?: Fault | undefined;
  readonly action: Action;
  /** The time until the next step. Without it, the cluster settles and is checked. */
  readonly gapMs?: number | undefined;
}

export type Plan = readonly Step[];

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** Returns `1 day` or `10 minutes`, for at least a minute. */
export function describeDuration(ms: number): string {
  const [unitMs, unit] = ms >= DAY_MS ? [DAY_MS, 'day'] : ms >= HOUR_MS ? [HOUR_MS, 'hour'] : [MINUTE_MS, 'minute'];
  return `${ms / unitMs} ${unit}${ms === unitMs ? '' : 's'}`;
}
