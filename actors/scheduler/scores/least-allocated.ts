/** The LeastAllocated strategy of NodeResourcesFit: favours emptier nodes. */
export const leastAllocated = (taken: number, total: number): number =>
  taken >= total ? 0 : (100 * (total - taken)) / total;
