/** The context that all `troupe k` commands share: the client, the discovered types and the namespace. */
import { ClusterClient, type ConnectOptions } from './cluster-client.js';
import { pathOf, type ResourceType, ResourceTypes } from './resource-types.js';

export interface CommonOptions extends ConnectOptions {
  readonly namespace?: string;
}

export interface ApiObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly generateName?: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly generation?: number;
    readonly resourceVersion?: string;
    readonly creationTimestamp?: string;
    readonly deletionTimestamp?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly managedFields?: readonly object[];
    readonly ownerReferences?: readonly {
      readonly kind: string;
      readonly name: string;
      readonly uid?: string;
      readonly controller?: boolean;
    }[];
  };
  readonly spec?: any;
  readonly status?: any;
  readonly [field: string]: unknown;
}

export interface Session {
  readonly client: ClusterClient;
  readonly types: ResourceTypes;
  readonly namespace: string;
  /** Returns an API path in the session's namespace. */
  readonly at: (type: ResourceType, name?: string) => string;
  /** Prints exactly one line. */
  readonly print: (line: string) => void;
}

export async function openSession(options: CommonOptions, print: Session['print']): Promise<Session> {
  const client = await ClusterClient.connect(options);
  const types = await ResourceTypes.of(client);
  const namespace = options.namespace ?? client.namespace;
  return {
    client,
    types,
    namespace,
    at: (type, name) => pathOf(type, namespace, name),
    print,
  };
}
