/**
 * The NATS publish and subscribe permissions of each role (see docs/concepts/protocol.md). No role uses the `_INBOX`
 * subjects. The server denies everything that is not listed.
 */
import { type BusIdentity, selfToken } from './nats/wire-subjects.js';
import { chaosSubject, MEMBERS_TOKEN, nodeToken } from './subjects.js';

/** Permissions in the format of the NATS server's configuration. */
export interface BusPermissions {
  readonly publish: { readonly allow: readonly string[]; readonly deny?: readonly string[] };
  readonly subscribe: { readonly allow: readonly string[]; readonly deny?: readonly string[] };
}

export interface PermissionOptions {
  /** Whether the cluster record in the store allows fault injection. */
  readonly allowChaos?: boolean;
  /** Whether an agent's node is in a site, and so may not read the feeds of the whole cluster. */
  readonly isInSite?: boolean;
}

/** Returns the permissions of one process in the cluster. */
export function getBusPermissions(
  cluster: string,
  identity: BusIdentity,
  { allowChaos = false, isInSite = false }: PermissionOptions = {},
): BusPermissions {
  const within = (subjects: readonly string[]) => subjects.map((subject) => `${cluster}.${subject}`);
  const self = selfToken(identity);
  const name = nodeToken(identity.name);
  const chaos = [chaosSubject, `${chaosSubject}.>`];
  const allowedChaos = allowChaos ? chaos : [];
  const members = [`up.${MEMBERS_TOKEN}.>`, `down.${MEMBERS_TOKEN}.>`];
  switch (identity.role) {
    case 'agent':
      // An agent receives messages for its own node and, outside a site, for all nodes. Fault injection also uses its
      // own subjects.
      return {
        publish: { allow: within([`up.${name}.>`]) },
        subscribe: { allow: within([`down.${name}.>`, ...(isInSite ? [] : ['nodes.>'])]) },
      };
    case 'host':
      return {
        publish: { allow: within(['>']), deny: within(chaos) },
        subscribe: { allow: within(['>']), ...(allowChaos ? {} : { deny: within(chaos) }) },
      };
    case 'gateway':
      return {
        publish: {
          // It answers operators on `admin.>`, and hosts on `queue.>`.
          allow: within(['ask.>', 'raise', `down.*.stream.${self}.*`, 'reply.operator.>', 'reply.host.>', ...members]),
        },
        subscribe: {
          allow: within([
            'changes.>',
            'heads',
            'hosts',
            'queue.>',
            'admin.>',
            `reply.${self}.>`,
            `up.*.stream.${self}.*`,
            ...members,
            ...allowedChaos,
          ]),
        },
      };
    case 'operator':
      return {
        publish: { allow: within(['admin.>', ...allowedChaos]) },
        subscribe: { allow: within([`reply.${self}.>`]) },
      };
  }
}
