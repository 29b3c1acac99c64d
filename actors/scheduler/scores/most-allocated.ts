/** The MostAllocated strategy of NodeResourcesFit: favours fuller nodes, which packs pods onto few of them. */
export const mostAllocated = (taken: number, total: number): number => (taken >= total ? 100 : (100 * taken) / total);
