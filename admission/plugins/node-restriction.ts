/** NodeRestriction: limits which objects and fields a node may write. It applies to no other users. */
import { ForbiddenError } from '../../schemas/errors.js';
import { nodeOfUser } from '../../schemas/kinds/access/node-user.js';
import { splitKey } from '../../schemas/meta/object.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import type { AdmissionAuthorizer } from '../permissions/process-authorizer.js';

export const nodeRestriction = (lookup: ObjectLookup, authorizer: AdmissionAuthorizer): AdmissionPlugin => ({
  name: 'NodeRestriction',
  // A node link builds its writes itself, and applies the same lists (actors/node-links/node-merge.ts).
  isFor: ({ class: origin, username, groups }) => origin === 'user' && nodeOfUser(username, groups) !== undefined,
  handles: ({ operation }) => operation !== 'CONNECT',
  async change(request) {
    const { originator, definition, key } = request;
    const { NODE_WRITE_RULES } = await import('../node-restriction/node-write-rules.js');
    const node = nodeOfUser(originator.username, originator.groups);
    const reason = node
      ? await NODE_WRITE_RULES[definition.type]?.({ request, node, lookup, authorizer })
      : `could not determine node from user "${originator.username}"`;
    if (reason === undefined) return undefined;
    const { group, plural: resource } = definition;
    throw new ForbiddenError({ group, resource, name: splitKey(key).name }, reason);
  },
});
