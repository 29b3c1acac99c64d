/** Which types may leave the home server. */
import type { StoreType } from '../snapshot-store.js';

/** These types refer to each other, or grant access. If a server loses writes, they must revert to the same moment. */
const KEPT_TOGETHER = new Set([
  'namespaces',
  'nodes',
  'services',
  'resourcequotas',
  'persistentvolumes',
  'persistentvolumeclaims',
  'ipaddresses.networking.k8s.io',
  'servicecidrs.networking.k8s.io',
  'nodeports.troupe.dev',
  'customresourcedefinitions.apiextensions.k8s.io',
]);

/** Whether the type has only shards, and no objects. No resource of the core group has a dash in its name. */
export const isActorType = (type: StoreType): boolean =>
  type === 'auctioneer' || type === 'bidder' || (type.includes('-') && !type.includes('.'));

export const isMovable = (type: StoreType): boolean =>
  !isActorType(type) && !KEPT_TOGETHER.has(type) && !type.endsWith('.rbac.authorization.k8s.io');
