/** Bounds the rules of one Service. They grow with the product of its lists, and every node computes them. Pure. */
import type { EndpointSliceItem, ServiceItem } from '../../schemas/messages/service-feeds.js';

/** Enough for 5,000 endpoints with 16 ports on three addresses, or a media server with 10,000 ports. */
const RULES_MAX = 250_000;

function countRules(service: ServiceItem, endpoints: number): number {
  const { ports, clusterIPs, externalIPs = [], balancerIPs = [], sourceRanges = [] } = service;
  const addresses = clusterIPs.length + externalIPs.length + balancerIPs.length;
  return ports.length * addresses * (endpoints + sourceRanges.length + 1);
}

export const isTooLargeWith = (service: ServiceItem, endpoints: number): boolean =>
  countRules(service, endpoints) > RULES_MAX;

/** Returns why the Service is too large to be served, if it is. */
export function findSizeProblem(service: ServiceItem, slices: readonly EndpointSliceItem[]): string | undefined {
  const endpoints = slices.reduce((sum, { ends }) => sum + ends.length, 0);
  const rules = countRules(service, endpoints);
  if (rules <= RULES_MAX) return undefined;
  return `its ports, addresses and endpoints need ${rules} rules, and the limit is ${RULES_MAX}; split the Service`;
}
