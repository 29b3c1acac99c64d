/** Checks role bindings for excessive permissions, and namespaces for Pod Security labels. Pure. */
import { bad, type Finding, warn, ok, summarizeNames } from './finding.js';
import { shellWord } from '../text/shell-word.js';

interface Named {
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

interface Subject {
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string;
}

export interface Role extends Named {
  readonly rules?: readonly {
    readonly verbs?: readonly string[];
    readonly apiGroups?: readonly string[];
    readonly resources?: readonly string[];
  }[];
}

export interface Binding extends Named {
  readonly roleRef: { readonly kind: string; readonly name: string };
  readonly subjects?: readonly Subject[];
}

export interface Namespace extends Named {
  readonly metadata: Named['metadata'] & { readonly labels?: Readonly<Record<string, string>> };
}

/** The built-in administrator group. */
const adminGroup = 'system:masters';
/** Subjects that match every authenticated or anonymous user. */
const catchAllSubjects = [
  'system:authenticated',
  'system:unauthenticated',
  'system:anonymous',
  'system:serviceaccounts',
];

const textOf = ({ kind, name, namespace }: Subject): string =>
  `${kind === 'ServiceAccount' ? `${namespace}/` : ''}${name} (${kind})`;

const isAll = (list: readonly string[] = []): boolean => list.includes('*');

const allowsAll = ({ rules = [] }: Role): boolean =>
  rules.some(({ verbs, apiGroups, resources }) => isAll(verbs) && isAll(apiGroups) && isAll(resources));

export function adminFindings(roles: readonly Role[], bindings: readonly Binding[]): Finding[] {
  const about = 'cluster-admin';
  const adminRoles = new Set(roles.filter(allowsAll).map(({ metadata }) => metadata.name));
  const given = bindings
    .filter(({ roleRef }) => adminRoles.has(roleRef.name))
    .flatMap(({ metadata, subjects = [] }) => subjects.map((subject) => ({ binding: metadata.name, subject })))
    // Bindings named `system:…` belong to controllers and to the administrator group.
    .filter(({ binding, subject }) => subject.name !== adminGroup && !binding.startsWith('system:'));
  if (given.length === 0)
    return [ok(about, `granted only to the group ${adminGroup}, which the admin kubeconfig uses`)];
  const names = summarizeNames(given.map(({ subject }) => textOf(subject)));
  const remove = `kubectl delete clusterrolebinding ${[...new Set(given.map(({ binding }) => shellWord(binding)))].join(' ')}`;
  return given.some(({ subject }) => catchAllSubjects.includes(subject.name))
    ? [bad(about, `everyone has full access: ${names}`, remove)]
    : [warn(about, `full access is granted to ${names}`, `if that is not needed: ${remove}`)];
}

/** Pods that specify no service account run as `default`, so all of them share its permissions. */
export function defaultAccountFindings(bindings: readonly Binding[]): Finding[] {
  const about = 'default accounts';
  const found = bindings.filter(({ subjects = [] }) =>
    subjects.some(({ kind, name }) => kind === 'ServiceAccount' && name === 'default'),
  );
  if (found.length === 0) return [ok(about, 'default service accounts have no permissions')];
  const names = summarizeNames(
    found.map(({ metadata }) => [metadata.namespace, metadata.name].filter(Boolean).join('/')),
  );
  const fix = 'bind the role to a dedicated service account instead: kubectl create serviceaccount NAME';
  return [warn(about, `default service accounts are granted permissions by ${names}`, fix)];
}

const level = 'pod-security.kubernetes.io/enforce';
const ownNamespace = /^kube-/;

export function podSecurityFindings(namespaces: readonly Namespace[]): Finding[] {
  const about = 'pod security';
  const open = namespaces
    .filter(
      ({ metadata: { name, labels } }) =>
        !ownNamespace.test(name) && !['baseline', 'restricted'].includes(labels?.[level] ?? ''),
    )
    .map(({ metadata }) => metadata.name);
  if (open.length === 0) return [ok(about, 'every namespace rejects privileged pods')];
  const fix = `kubectl label --overwrite namespace ${open.slice(0, 5).join(' ')} ${level}=baseline`;
  return [
    warn(about, `privileged pods, which have root access to their node, are allowed in ${summarizeNames(open)}`, fix),
  ];
}
