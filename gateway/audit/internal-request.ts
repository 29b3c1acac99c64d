/** Describes a write by a control-plane component as the equivalent Kubernetes API request. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { ApiRequest } from '../api-request.js';
import type { AuditAttributes } from './find-audit-rule.js';

export interface InternalWrite {
  readonly verb: keyof typeof METHODS;
  readonly type: string;
  readonly namespace?: string | undefined;
  /** Absent for a create request. */
  readonly name?: string | undefined;
  readonly subresource?: string | undefined;
}

const METHODS = { create: 'POST', update: 'PUT', patch: 'PATCH', delete: 'DELETE' } as const;

export function internalWriteAttributes(
  write: InternalWrite,
  { group, version, plural: resource }: KindDefinition,
): AuditAttributes {
  const { verb, type, name, subresource } = write;
  // A namespace counts as being inside itself.
  const namespace = type === 'namespaces' ? name : write.namespace;
  return { verb, group, version, resource, subresource: subresource || undefined, namespace, name };
}

/** `body` is retained only for a patch, which is logged from its text. */
export function internalRequest(
  write: InternalWrite,
  definition: KindDefinition,
  body: unknown,
  agent?: string,
): ApiRequest {
  const { verb, namespace, name, subresource } = write;
  const { group, version, plural } = definition;
  const steps = [group ? `apis/${group}` : 'api', version, namespace && `namespaces/${namespace}`, plural];
  return {
    method: METHODS[verb],
    target: `/${[...steps, name, subresource].filter(Boolean).join('/')}`,
    headers: { 'user-agent': agent },
    body: verb === 'patch' ? Buffer.from(JSON.stringify(body)) : undefined,
    identity: undefined,
  };
}
