/**
 * Queries that a gateway sends to many nodes at once, for data that stays on the nodes. The gateway opens a stream with
 * a `NodeQueryOpen`. The node replies with one JSON document per line on the data channel, and closes the stream.
 */

export interface NodeQueryOpen {
  readonly kind: 'query';
  /** Selects the handler on the node. */
  readonly name: string;
  readonly request: unknown;
}

/** The pods whose data a user may read. The gateway computes it, and nodes apply it with `compileScope`. */
export interface PodScope {
  /** The only namespace that the user asked for. */
  readonly namespace?: string | undefined;
  /** Absent if the user has the permission cluster-wide, which includes namespaces that have been deleted. */
  readonly grants?: readonly NamespaceGrant[] | undefined;
}

export interface NamespaceGrant {
  readonly namespace: string;
  /** Excludes earlier namespaces with the same name. */
  readonly uid: string;
  /** Absent for all pods. */
  readonly pods?: readonly string[] | undefined;
}

export interface ScopedPod {
  readonly namespace: string;
  /** If it is unknown, only users with the cluster-wide permission see the pod. */
  readonly namespaceUid?: string | undefined;
  readonly pod: string;
}

export function compileScope({ namespace: only, grants }: PodScope): (pod: ScopedPod) => boolean {
  if (!grants) return ({ namespace }) => only === undefined || namespace === only;
  const byName = new Map(grants.map((grant) => [grant.namespace, grant]));
  return ({ namespace, namespaceUid, pod }) => {
    const grant = byName.get(namespace);
    return grant !== undefined && grant.uid === namespaceUid && (grant.pods?.includes(pod) ?? true);
  };
}

/** A node whose data is missing from a response, wholly or in part. */
export interface NodeFailure {
  /** At a hub, the member that has failed. `node` is then its name too. */
  readonly cluster?: string;
  readonly node: string;
  readonly reason: 'Unreachable' | 'Timeout' | 'Unsupported' | 'Error';
  readonly message: string;
}
