/** Names a request for the attribution of stalls and crashes. */
import type { Work } from '../runtime/containment/work.js';
import { partyOf, type User } from './access/user.js';

const PATH_LENGTH_MAX = 300;

/** An administrator is never locked out as a whole. */
export function requestWork(user: User, method: string, path: string): Work {
  const key = `${method} ${path.slice(0, PATH_LENGTH_MAX)} by ${user.name}`;
  return { component: 'the API', key, group: user.groups.includes('system:masters') ? key : `user ${partyOf(user)}` };
}
