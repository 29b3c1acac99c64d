/** What a delegated token grants. */
import type { AccessUser } from '../../schemas/cel/values/authorizer.js';
import type { ObjectKey } from '../../schemas/meta/object.js';

/** Permission to act as `user` for as long as all the objects exist. */
export interface Delegation {
  readonly user: AccessUser;
  readonly boundTo: readonly { readonly type: string; readonly key: ObjectKey; readonly uid: string }[];
}
