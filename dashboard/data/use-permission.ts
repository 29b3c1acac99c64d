/** Whether the user may perform an action, from SelfSubjectAccessReviews. Follows changes of the user's roles. */
import { request } from '../api/request.js';
import { useLive } from './live.js';
import { typeOf } from './resource.js';
import { poll } from './use-json.js';
import { PERMISSION_KEY, useUserNamespaces } from './use-user-namespaces.js';

export interface PermissionQuery {
  readonly verb: string;
  readonly group?: string;
  /** The plural, such as `pods`. */
  readonly resource: string;
  readonly subresource?: string;
  /** Without it, the permission is checked for the whole cluster. */
  readonly namespace?: string;
  readonly name?: string;
}

export interface Permission {
  /** False while loading. */
  readonly allowed: boolean;
  /** A sentence that names what is missing. Undefined if allowed or loading. */
  readonly reason: string | undefined;
  readonly isLoading: boolean;
}

const REVIEWS = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';

function describeMissing({ verb, group = '', resource, subresource, namespace }: PermissionQuery): string {
  const what = `${typeOf({ group, plural: resource })}${subresource ? `/${subresource}` : ''}`;
  return `You need permission to ${verb} ${what} ${namespace ? `in the namespace ${namespace}` : 'in the cluster'}.`;
}

/** Returns the reason for the first query that is denied, or null. */
async function findDenial(queries: readonly PermissionQuery[], signal: AbortSignal): Promise<string | null> {
  for (const query of queries) {
    const { verb, group, resource, subresource, namespace, name } = query;
    const spec = { resourceAttributes: { verb, group, resource, subresource, namespace, name } };
    const body = { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec };
    const { status } = await request<{ status: { allowed: boolean } }>(REVIEWS, {
      method: 'POST',
      changesNothing: true,
      body,
      signal,
    });
    if (!status.allowed) return describeMissing(query);
  }
  return null;
}

/** With several queries, all must be allowed. Without any, the result is allowed. */
export function usePermission(wanted: PermissionQuery | readonly PermissionQuery[] | undefined): Permission {
  useUserNamespaces();
  const queries = [wanted ?? []].flat();
  const key = queries.length > 0 ? PERMISSION_KEY + JSON.stringify(queries) : undefined;
  const { data, error, isLoading } = useLive<string | null>(key, (publisher) =>
    poll(publisher, () => findDenial(queries, publisher.signal)),
  );
  if (key === undefined || data === null) return { allowed: true, reason: undefined, isLoading };
  return { allowed: false, reason: data ?? (error && `Could not check your permissions: ${error.message}`), isLoading };
}
