/** The steps of each stage of a start, in order. Add new ones at the end. */
import { type ObjectContext, proposeRoleBindings } from './access-rules.js';
import { recordPolicyEnforcement, settleIngressProxy } from './network-settings.js';
import type { Records, Step } from './run-steps.js';
import { raiseStorageFormat, type SharedStoreContext } from './storage-format.js';

/** These run before the process claims a shard. */
export const storeSteps: readonly Step<{ readonly store: Records }>[] = [settleIngressProxy, recordPolicyEnforcement];

/** The same for Redis. The format of an embedded store places nothing, so it has no step for that. */
export const sharedStoreSteps: readonly Step<SharedStoreContext>[] = [raiseStorageFormat, ...storeSteps];

/** These write objects, so they run once the shards are served. The start does not wait for them. */
export const objectSteps: readonly Step<ObjectContext>[] = [proposeRoleBindings];
