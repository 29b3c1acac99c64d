/** The modes of constrained impersonation, in the order in which they are tried. */
import { dns1123Label, dns1123Subdomain } from '../../../schemas/meta/names.js';
import type { User } from '../user.js';

export interface Mode {
  /** The name used in the verbs `impersonate:<name>` and `impersonate-on:<name>:<verb>`. */
  readonly name: string;
  /** Whether the mode applies to this pair of users. */
  isFor(wanted: User, requestor: User): boolean;
}

const NODE = 'system:node:';
const ACCOUNT = /^system:serviceaccount:([^:]+):([^:]+)$/;
const NODE_NAME = 'authentication.kubernetes.io/node-name';

/** Returns the node's name if the user is a node. */
export function nodeOf({ name }: User): string | undefined {
  const node = name.startsWith(NODE) ? name.slice(NODE.length) : undefined;
  return node !== undefined && dns1123Subdomain(node).length === 0 ? node : undefined;
}

export function accountOf({ name: user }: User): { readonly namespace: string; readonly name: string } | undefined {
  const [, namespace = '', name = ''] = ACCOUNT.exec(user) ?? [];
  return dns1123Label(namespace).length + dns1123Subdomain(name).length > 0 ? undefined : { namespace, name };
}

/** Nodes and service accounts are impersonated by name only. The server derives their other attributes. */
const isOnlyNamed = ({ uid, groups, extra }: User): boolean => !uid && groups.length === 0 && !extra;

function isOnNode(requestor: User, node: string): boolean {
  const nodes = requestor.extra?.[NODE_NAME] ?? [];
  return accountOf(requestor) !== undefined && nodes.length === 1 && nodes[0] === node;
}

/** Impersonation of the node on which the requestor's pod runs. */
export const ASSOCIATED_NODE: Mode = {
  name: 'associated-node',
  isFor: (wanted, requestor) => {
    const node = nodeOf(wanted);
    return node !== undefined && isOnlyNamed(wanted) && isOnNode(requestor, node);
  },
};

export const MODES: readonly Mode[] = [
  ASSOCIATED_NODE,
  { name: 'arbitrary-node', isFor: (wanted) => isOnlyNamed(wanted) && nodeOf(wanted) !== undefined },
  { name: 'serviceaccount', isFor: (wanted) => isOnlyNamed(wanted) && accountOf(wanted) !== undefined },
  { name: 'user-info', isFor: (wanted) => nodeOf(wanted) === undefined && accountOf(wanted) === undefined },
];
