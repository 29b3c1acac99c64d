/** How a cluster joins a federation, and what it then keeps in its own API. */
import type { TokenRecord } from '../fleet/token-record.js';
import type { KubeObject } from '../meta/object.js';
import { FEDERATION_NAMESPACE } from './cluster-profile.js';

/** In a member: holds the agent's service account, its key and its last Works. */
export const AGENT_NAMESPACE = 'troupe-federation-agent';
/** The name of the agent's service account and Deployment. */
export const AGENT_NAME = 'troupe-federation-agent';
/** The Secret with the Membership. */
export const MEMBERSHIP_NAME = 'membership';
/** The agent makes proxied requests as the hub's user and groups with this prefix, which no built-in name has. */
export const IMPERSONATION_PREFIX = 'federation:';

/** The hub's API serves these to clients that have no credentials of the API. */
export const HUB_PATH_PREFIX = '/federation/v1/';
export const hubPaths = {
  ca: `${HUB_PATH_PREFIX}ca`,
  join: `${HUB_PATH_PREFIX}join`,
  /** Upgrade requests, because the proof of the member's key needs the connection. */
  connect: (member: string) => `${HUB_PATH_PREFIX}connect/${member}`,
  leave: (member: string) => `${HUB_PATH_PREFIX}leave/${member}`,
};
export const MEMBER_PROTOCOL = 'troupe-member.v1';

export interface Membership {
  readonly name: string;
  /** The member's private key, which never leaves the member. */
  readonly seed: string;
  /** The addresses of the hub's API, as `HOST:PORT`. */
  readonly places: readonly string[];
  readonly caPem: string;
  /** Whether a Troupe member's own control plane runs the agent. */
  readonly isBuiltIn: boolean;
  /** The agent leaves ServiceExports to another implementation. */
  readonly isWithoutServices?: boolean | undefined;
  /** The token with which the member got its key. */
  readonly tokenId?: string | undefined;
}

/** What the agent last recorded about its connection. */
export interface HubConnection {
  /** That of the agent's Membership. */
  readonly tokenId?: string | undefined;
  readonly connectedTo?: string;
  /** The last error at each address, while it is not connected. */
  readonly errors: readonly string[];
}

export interface MemberJoinRequest {
  readonly id: string;
  readonly secret: string;
  /** The name that the member asks for. */
  readonly name?: string | undefined;
  readonly publicKey: string;
}

export interface MemberJoinResult {
  readonly name: string;
  /** The UID of the ClusterProfile. */
  readonly uid: string;
}

export interface MemberTokenRecord extends TokenRecord {
  /** If set, the member gets this name. */
  readonly member?: string | undefined;
  /** Whether the member takes over the existing ClusterProfile of that name, with its Works. */
  readonly isReplacing?: boolean | undefined;
  /** The member has joined, so a retry must not admit it again after its removal. */
  readonly isSpent?: boolean | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

export const tokenSecretOf = (id: string) => ({ namespace: FEDERATION_NAMESPACE, name: `token-${id}` });
export const TOKEN_LABEL = 'troupe.dev/member-token';

/** Each record is JSON under the key `record` of a Secret. */
export const recordData = (record: object) => ({ record: Buffer.from(JSON.stringify(record)).toString('base64') });

/** Returns undefined if the Secret is missing or damaged. */
export function recordIn<T>(secret: KubeObject | undefined): Partial<T> | undefined {
  try {
    return (JSON.parse(Buffer.from(secret?.['data'].record, 'base64').toString()) as Partial<T> | null) ?? undefined;
  } catch {
    return undefined;
  }
}

/** Returns undefined until the member has finished joining. */
export function membershipIn(secret: KubeObject | undefined): Membership | undefined {
  const record = recordIn<Membership>(secret);
  const isWhole =
    record?.name && record.seed && record.caPem && Array.isArray(record.places) && record.places.length > 0;
  return isWhole ? (record as Membership) : undefined;
}

export const connectionRef = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'hub-connection', namespace: AGENT_NAMESPACE },
};

export const membershipRef = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: MEMBERSHIP_NAME, namespace: AGENT_NAMESPACE },
};
