/** How a pod's claims restrict its placement. */
import type { NodeFacts } from '../facts/node-facts.js';

export interface DeviceRules {
  /** Why the pod fits on no node. */
  readonly rejection?: string;
  /** Returns why the claims cannot be allocated on the node. */
  check(node: NodeFacts): string | undefined;
  /** The weighted DynamicResources score of a node. */
  readonly score?: (node: string) => number;
}

const LOADING = 'the scheduler is still determining which devices are in use';
export const DEVICES_LOADING = { rejection: LOADING, check: () => LOADING } satisfies DeviceRules;
