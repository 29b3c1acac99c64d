/** Names a request for the attribution of stalls and crashes. */
import type { Work } from '../runtime/containment/work.js';
import type { User } from './access/user.js';

const SERVICE_ACCOUNT = 'system:serviceaccount:';
const PATH_LENGTH_MAX = 300;

/**
 * A namespace's service accounts count together, because `edit` can create any number. An administrator is never
 * locked out as a whole.
 */
export function requestWork({ name, groups }: User, method: string, path: string): Work {
  const key = `${method} ${path.slice(0, PATH_LENGTH_MAX)} by ${name}`;
  const party = name.startsWith(SERVICE_ACCOUNT) ? `${name.slice(0, name.lastIndexOf(':'))}:*` : name;
  return { component: 'the API', key, group: groups.includes('system:masters') ? key : `user ${party}` };
}
