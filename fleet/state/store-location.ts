import { alternatesQuery } from '../../runtime/snapshots/redis/store-url.js';
import type { StoreEndpoint } from '../../schemas/fleet/machines.js';
import { hostIn } from './url-host.js';

/** The part of the store's URL after the user name. */
export const storeLocation = ({ hosts: [first, ...others], port }: StoreEndpoint): string =>
  `${hostIn(first!)}:${port}${alternatesQuery(others)}`;
