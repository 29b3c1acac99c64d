/** Resolves the `boundObjectRef` of a TokenRequest. */
import { BadRequestError, ConflictError } from '../../schemas/errors.js';
import { node } from '../../schemas/kinds/core/node.js';
import { pod } from '../../schemas/kinds/pod/pod.js';
import { secret } from '../../schemas/kinds/core/secret.js';
import type { Pod } from '../../schemas/meta/object.js';
import { type NodeClaim, nodeClaim } from '../access/node-claim.js';
import type { ResourceCall } from '../resource-call.js';
import { readEntry } from './get.js';

export interface Identity {
  readonly name: string;
  readonly uid: string;
}

/**
 * The object whose deletion invalidates a token, as does that of its service account. A pod-bound token also names the
 * pod's node, but is not bound to it.
 */
export interface BoundObjects {
  readonly pod?: Identity | undefined;
  readonly secret?: Identity | undefined;
  readonly node?: NodeClaim | undefined;
}

export interface ObjectReference {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly name?: string;
  readonly uid?: string;
}

const BINDABLE = { pod, secret, node };

/** `call` names the service account. Throws NotFoundError, BadRequestError, or ConflictError if the UID differs. */
export async function boundObjects(call: ResourceCall, reference: ObjectReference): Promise<BoundObjects> {
  const { apiVersion = '', kind = '', name = '', uid } = reference;
  const claims = Object.keys(BINDABLE) as (keyof typeof BINDABLE)[];
  const claim = claims.find((candidate) => !apiVersion.includes('/') && BINDABLE[candidate].kind === kind);
  if (!claim) {
    const groupVersion = apiVersion.includes('/') ? apiVersion : `/${apiVersion}`;
    throw new BadRequestError(`cannot bind token to object of type ${groupVersion}, Kind=${kind}`);
  }
  const definition = BINDABLE[claim];
  const namespace = definition.namespaced ? call.path.namespace : undefined;
  const entry = await readEntry({ ...call, definition, path: { ...call.path, namespace, name } });
  if (definition === pod && (entry.object as Pod).spec.serviceAccountName !== call.path.name) {
    const account = JSON.stringify(call.path.name);
    throw new BadRequestError(
      `cannot bind token for serviceaccount ${account} to pod running with different serviceaccount name.`,
    );
  }
  if (uid && uid !== entry.uid) {
    const reason = `the UID in the bound object reference (${uid}) does not match the UID in record. The object might have been deleted and then recreated`;
    throw new ConflictError({ group: '', resource: kind, name }, reason);
  }
  const bound = { [claim]: { name, uid: entry.uid } };
  const nodeName = definition === pod && (entry.object as Pod).spec.nodeName;
  return nodeName ? { ...bound, node: await nodeClaim(nodeName, call.deps.caches) } : bound;
}
