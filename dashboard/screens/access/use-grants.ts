/** Joins the role bindings that the user may read with their roles. */
import { useMemo } from 'react';
import { defaultRoles } from '../../../schemas/kinds/access/default-roles.js';
import type { NewObject } from '../../../schemas/kinds/core/bootstrap-objects.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { Live } from '../../data/live.js';
import type { Resource } from '../../data/resource.js';
import { useList } from '../../data/use-list.js';
import type { ObjectRef } from '../../shell/details.js';
import { useNamespaces } from '../../shell/namespaces.js';
import type { Rule } from './rules.js';

const GROUP = 'rbac.authorization.k8s.io';
const OBJECTS_MAX = 5_000;

export interface Subject {
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string;
}

/** One subject of one binding. */
export interface Grant {
  readonly subject: Subject;
  /** Without a namespace, the grant holds in the whole cluster. */
  readonly binding: ObjectRef;
  readonly role: ObjectRef;
  /** Undefined if the role does not exist or the user may not read it. */
  readonly rules: readonly Rule[] | undefined;
  /** Whether it is one of the default grants. A subject that was added to a default binding is not. */
  readonly isBuiltIn: boolean;
}

export interface Grants {
  readonly grants: readonly Grant[];
  /** The resources that could not be read completely. */
  readonly missing: readonly string[];
}

const rbac = (plural: string): Resource => ({ group: GROUP, version: 'v1', plural });

const subjectsOf = (binding: NewObject): readonly Subject[] => (binding['subjects'] ?? []) as readonly Subject[];

function grantId({ metadata, roleRef }: NewObject, { kind, namespace, name }: Subject): string {
  const role = roleRef as { readonly kind: string; readonly name: string };
  return JSON.stringify([metadata.namespace, metadata.name, role.kind, role.name, kind, namespace, name]);
}

/** The administrators are always listed. */
const BUILT_IN_GRANTS: ReadonlySet<string> = new Set(
  defaultRoles()
    .filter(({ metadata }) => metadata.name !== 'cluster-admin')
    .flatMap((binding) => subjectsOf(binding).map((subject) => grantId(binding, subject))),
);

function grantsOf(binding: KubeObject, rulesOf: ReadonlyMap<string, readonly Rule[]>): Grant[] {
  const { namespace, name } = binding.metadata;
  const roleRef = binding['roleRef'] as { readonly kind: string; readonly name: string };
  const roleNamespace = roleRef.kind === 'Role' ? namespace : undefined;
  return subjectsOf(binding).map((subject) => ({
    subject: subject.kind === 'ServiceAccount' ? { ...subject, namespace: subject.namespace || namespace } : subject,
    binding: { resource: `${namespace ? '' : 'cluster'}rolebindings.${GROUP}`, namespace, name },
    role: { resource: `${roleNamespace ? '' : 'cluster'}roles.${GROUP}`, namespace: roleNamespace, name: roleRef.name },
    rules: rulesOf.get(`${roleNamespace}/${roleRef.name}`),
    isBuiltIn: BUILT_IN_GRANTS.has(grantId(binding, subject)),
  }));
}

export function useGrants(): Live<Grants> {
  const options = { namespaces: useNamespaces(), limit: OBJECTS_MAX };
  const lists = {
    clusterrolebindings: useList(rbac('clusterrolebindings'), { limit: OBJECTS_MAX }),
    rolebindings: useList(rbac('rolebindings'), options),
    clusterroles: useList(rbac('clusterroles'), { limit: OBJECTS_MAX }),
    roles: useList(rbac('roles'), options),
  };
  const isLoading = Object.values(lists).some((list) => list.isLoading);
  const data = useMemo((): Grants | undefined => {
    if (isLoading || !(lists.clusterrolebindings.data ?? lists.rolebindings.data)) return undefined;
    const itemsOf = (...names: (keyof typeof lists)[]) => names.flatMap((name) => lists[name].data?.items ?? []);
    const rulesOf = new Map(
      itemsOf('clusterroles', 'roles').map(({ metadata, rules }) => [
        `${metadata.namespace}/${metadata.name}`,
        (rules ?? []) as readonly Rule[],
      ]),
    );
    return {
      grants: itemsOf('clusterrolebindings', 'rolebindings').flatMap((binding) => grantsOf(binding, rulesOf)),
      missing: Object.entries(lists).flatMap(([name, list]) => (list.data && !list.data.isTruncated ? [] : name)),
    };
  }, [isLoading, ...Object.values(lists).map((list) => list.data)]);
  return { data, isLoading, error: isLoading ? undefined : lists.rolebindings.error };
}
