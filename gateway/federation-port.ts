/** The port through which a federation's hub handles requests for and from its members. */
import type { Duplex, Readable } from 'node:stream';
import type { User } from './access/user.js';
import type { ApiRequest, ApiResponse } from './api-request.js';
import type { ResourceCall } from './resource-call.js';
import type { Action } from './verbs/verb-of.js';

/** The members that have a federated namespace. */
export interface NamespaceMembers {
  readonly names: readonly string[];
  /** The federation's other members, which may have had the namespace earlier. */
  readonly others: readonly string[];
  /** When the hub's namespace was created. */
  readonly createdMs: number;
  /** Makes a request as the user. The caller must destroy the body, which is untrusted, or abort the signal. */
  request(
    member: string,
    call: { readonly method: string; readonly target: string; readonly signal: AbortSignal | undefined },
  ): Promise<{ readonly status: number; readonly body: Readable }>;
}

export interface FederationPort {
  /** Whether members call the path. They authenticate with a token or their key, which are no credentials of the API. */
  isOfMembers(path: string): boolean;
  handle(request: ApiRequest, path: string): Promise<ApiResponse>;
  upgrade(request: ApiRequest, path: string, socket: Duplex, head: Uint8Array): Promise<void>;
  /** For an authorized request below `/clusters/NAME`. */
  proxy(member: string, request: ApiRequest, user: User): Promise<ApiResponse>;
  proxyUpgrade(member: string, request: ApiRequest, user: User, socket: Duplex, head: Uint8Array): Promise<void>;
  /** For an authorized request. The pods of a federated namespace are in its members. */
  actionFor(definition: ResourceCall['definition'], path: ResourceCall['path'], own: Action): Action;
  /** For an authorized request. Undefined unless the namespace is federated. */
  membersOf(namespace: string, user: User): Promise<NamespaceMembers | undefined>;
  stop(): void;
}
