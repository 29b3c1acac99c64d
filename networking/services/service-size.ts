/** Bounds the rules of one Service. They grow with the product of its lists, and every node computes them. Pure. */
import type { EndpointSliceItem, ServiceItem } from '../../schemas/messages/service-feeds.js';

/** Enough for 5,000 endpoints with 16 ports on three addresses, or a media server with 10,000 ports. */
const RULES_MAX = 250_000;

/** Returns why the Service is too large to be served, if it is. */
export function findSizeProblem(service: ServiceItem, slices: readonly EndpointSliceItem[]): string | undefined {
  const { ports, clusterIPs, externalIPs = [], balancerIPs = [], sourceRanges = [] } = service;
  const addresses = clusterIPs.length + externalIPs.length + balancerIPs.length;
  const targets = slices.reduce((sum, { ends }) => sum + ends.length, sourceRanges.length);
  const rules = ports.length * addresses * (targets + 1);
  if (rules <= RULES_MAX) return undefined;
  return `its ports, addresses and endpoints need ${rules} rules, and the limit is ${RULES_MAX}; split the Service`;
}
