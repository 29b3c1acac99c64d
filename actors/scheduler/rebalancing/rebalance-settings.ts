/** Settings of the rebalancer. */
export interface RebalanceSettings {
  /** The interval between passes. */
  readonly everyMs: number;
  /** The maximum number of evictions per pass. */
  readonly evictionsMax: number;
  /** A node is overfull if its CPU or memory requests exceed this percentage. */
  readonly overfullPercent: number;
  /** A pod leaves an overfull node only for a node that stays at or below this percentage with the pod. */
  readonly targetPercent: number;
}

export const defaultRebalancing: RebalanceSettings = {
  everyMs: 60_000,
  evictionsMax: 5,
  overfullPercent: 90,
  targetPercent: 70,
};
