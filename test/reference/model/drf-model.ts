/** Weighted dominant-resource fairness as its paper defines it, recomputed from scratch for every question. */

export type Amounts = Readonly<Record<string, number>>;

export interface Tenant {
  readonly name: string;
  readonly weight: number;
  /** What each of its pods requests. */
  readonly request: Amounts;
}

/** The number of running pods by tenant. */
export type Allocation = Readonly<Record<string, number>>;

export function weightedShare({ name, weight, request }: Tenant, allocation: Allocation, capacity: Amounts): number {
  const pods = allocation[name] ?? 0;
  return (
    Math.max(...Object.entries(request).map(([resource, amount]) => (pods * amount) / capacity[resource]!)) / weight
  );
}

/** Returns the candidates that may go next: those with the lowest weighted share. */
export function nextInTurn(candidates: readonly Tenant[], allocation: Allocation, capacity: Amounts): Tenant[] {
  const lowest = Math.min(...candidates.map((tenant) => weightedShare(tenant, allocation, capacity)));
  return candidates.filter((tenant) => weightedShare(tenant, allocation, capacity) <= lowest + 1e-12);
}

/** Fills an empty cluster of one large node by progressive filling. Every tenant has unlimited demand. */
export function fairAllocation(tenants: readonly Tenant[], capacity: Amounts): Allocation {
  const allocation = Object.fromEntries(tenants.map(({ name }) => [name, 0]));
  const used = (resource: string) =>
    tenants.reduce((sum, { name, request }) => sum + allocation[name]! * (request[resource] ?? 0), 0);
  const fits = ({ request }: Tenant) =>
    Object.entries(request).every(([resource, amount]) => used(resource) + amount <= capacity[resource]!);
  for (;;) {
    const [next] = nextInTurn(tenants.filter(fits), allocation, capacity);
    if (!next) return allocation;
    allocation[next.name]!++;
  }
}
