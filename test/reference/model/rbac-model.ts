/**
 * A reference model of RBAC, written from https://kubernetes.io/docs/reference/access-authn-authz/rbac/. Each request
 * scans every binding. It shares no code with the implementation.
 */
export interface ModelRule {
  readonly verbs: readonly string[];
  readonly apiGroups?: readonly string[];
  readonly resources?: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly nonResourceURLs?: readonly string[];
}

export interface ModelSubject {
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string;
}

export interface ModelObject {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly rules?: readonly ModelRule[];
  readonly roleRef?: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly ModelSubject[];
}

export interface ModelRequest {
  readonly user: string;
  readonly groups: readonly string[];
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource?: string | undefined;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
  readonly path?: string | undefined;
}

/** "Permissions are purely additive (there are no deny rules)." */
export function modelAllows(objects: readonly ModelObject[], request: ModelRequest): boolean {
  if (request.groups.includes('system:masters')) return true;
  for (const binding of objects) {
    if (!binding.roleRef) continue;
    const isClusterWide = binding.kind === 'ClusterRoleBinding';
    if (!isClusterWide && binding.metadata.namespace !== request.namespace) continue;
    if (!(binding.subjects ?? []).some((subject) => isMeant(subject, binding, request))) continue;
    for (const role of objects) {
      if (role.kind !== binding.roleRef.kind || role.metadata.name !== binding.roleRef.name) continue;
      if (role.kind === 'Role' && role.metadata.namespace !== binding.metadata.namespace) continue;
      for (const rule of role.rules ?? []) if (permits(rule, request)) return true;
    }
  }
  return false;
}

function isMeant(subject: ModelSubject, binding: ModelObject, { user, groups }: ModelRequest): boolean {
  switch (subject.kind) {
    case 'User':
      return subject.name === user;
    case 'Group':
      return groups.some((group) => group === subject.name);
    default: {
      const parts = user.split(':');
      const home = subject.namespace ?? binding.metadata.namespace;
      return parts[0] === 'system' && parts[1] === 'serviceaccount' && parts[2] === home && parts[3] === subject.name;
    }
  }
}

function permits(rule: ModelRule, request: ModelRequest): boolean {
  if (!rule.verbs.some((verb) => verb === '*' || verb === request.verb)) return false;
  if (request.path !== undefined) {
    for (const url of rule.nonResourceURLs ?? []) {
      if (url === request.path) return true;
      if (url.at(-1) === '*' && request.path.indexOf(url.substring(0, url.length - 1)) === 0) return true;
    }
    return false;
  }
  if (!(rule.apiGroups ?? []).some((group) => group === '*' || group === request.group)) return false;
  const wanted = request.subresource ? [request.resource, request.subresource] : [request.resource];
  const isCovered = (rule.resources ?? []).some((text) => {
    if (text === '*') return true;
    const [resource, subresource] = text.split('/');
    if (subresource !== wanted[1]) return false;
    return resource === wanted[0] || (resource === '*' && subresource !== undefined);
  });
  if (!isCovered) return false;
  const names = rule.resourceNames ?? [];
  return names.length === 0 || (request.name !== undefined && names.indexOf(request.name) >= 0);
}
