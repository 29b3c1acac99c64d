/** Node feed of the IPv6 Service CIDR, for which each machine adds a route to itself. */
import type { ServiceCidr } from '../kinds/networking/service-cidr.js';
import { DEFAULT_SERVICE_CIDR } from '../addresses/service-ranges.js';
import type { NodeFeed } from './node-link-feeds.js';

export const serviceRangeFeed: NodeFeed<string> = {
  name: 'service-ranges',
  type: 'servicecidrs.networking.k8s.io',
  project: (object) =>
    object.metadata.name === DEFAULT_SERVICE_CIDR ? (object as ServiceCidr).spec.cidrs[1] : undefined,
};
