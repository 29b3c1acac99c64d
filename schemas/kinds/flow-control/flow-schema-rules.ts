/** Validates the subjects and requests that a FlowSchema matches. */
import type { IFlowSchema } from '../../api/flowcontrol-v1.js';
import type { FieldError } from '../../errors.js';
import { forbidden, invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { dns1123Label, dns1123Subdomain } from '../../meta/names.js';

type PolicyRule = NonNullable<NonNullable<IFlowSchema['spec']>['rules']>[number];
type Subject = PolicyRule['subjects'][number];
type ResourceRule = NonNullable<PolicyRule['resourceRules']>[number];

const SUBJECT_FIELDS = { Group: 'group', ServiceAccount: 'serviceAccount', User: 'user' } as const;
const VERBS = ['create', 'delete', 'deletecollection', 'get', 'list', 'patch', 'proxy', 'update', 'watch'];
const isAny = (list: readonly string[]) => list.includes('*');

function checkAccount(errors: FieldError[], { name, namespace }: { name?: string; namespace?: string }, path: string) {
  if (!name) errors.push(required(`${path}.name`));
  else if (name !== '*') pushInvalid(errors, `${path}.name`, name, dns1123Subdomain(name));
  if (namespace) pushInvalid(errors, `${path}.namespace`, namespace, dns1123Label(namespace));
  else errors.push(required(`${path}.namespace`, 'must specify namespace for service account'));
}

function checkSubject(errors: FieldError[], subject: Subject, path: string): void {
  const { kind } = subject;
  if (!Object.hasOwn(SUBJECT_FIELDS, kind)) {
    errors.push(notSupported(`${path}.kind`, kind, Object.keys(SUBJECT_FIELDS)));
    return;
  }
  const own = SUBJECT_FIELDS[kind as keyof typeof SUBJECT_FIELDS];
  const value = subject[own];
  if (!value) errors.push(required(`${path}.${own}`, `${own} is required when subject kind is '${kind}'`));
  else if (own === 'serviceAccount') checkAccount(errors, value, `${path}.${own}`);
  else if (!value.name) errors.push(required(`${path}.${own}.name`));
  for (const [other, field] of [
    ['ServiceAccount', 'serviceAccount'],
    ['User', 'user'],
    ['Group', 'group'],
  ] as const) {
    if (field === own || !subject[field]) continue;
    errors.push(forbidden(`${path}.${field}`, `${field} is forbidden when subject kind is not '${other}'`));
  }
}

function checkVerbs(errors: FieldError[], verbs: readonly string[], path: string): void {
  if (verbs.length === 0) errors.push(required(path, 'verbs must contain at least one value'));
  else if (isAny(verbs)) checkAlone(errors, verbs, path, 'verbs');
  else if (!verbs.every((verb) => VERBS.includes(verb))) errors.push(notSupported(path, verbs, VERBS));
}

function checkAlone(errors: FieldError[], list: readonly string[], path: string, what: string): void {
  if (list.length > 1 && isAny(list)) {
    errors.push(invalid(path, list, `if '*' is present, must not specify other ${what}`));
  }
}

function urlProblem(url: string): string | undefined {
  if (url === '') return 'must not be empty';
  if (url === '/') return undefined;
  if (!url.startsWith('/')) return 'must start with slash';
  if (url.includes(' ')) return 'must not contain white-space';
  if (url.includes('//')) return 'must not contain double slash';
  const star = url.indexOf('*');
  const isValid = star < 0 || (star === url.length - 1 && url.endsWith('/*'));
  return isValid ? undefined : 'wildcard can only do suffix matching';
}

function checkResourceRule(errors: FieldError[], rule: Partial<ResourceRule>, path: string): void {
  const { verbs = [], apiGroups = [], resources = [], namespaces = [], clusterScope } = rule;
  checkVerbs(errors, verbs, `${path}.verbs`);
  const atLeast = 'resource rules must supply at least one';
  if (apiGroups.length === 0) errors.push(required(`${path}.apiGroups`, `${atLeast} api group`));
  checkAlone(errors, apiGroups, `${path}.apiGroups`, 'api groups');
  if (resources.length === 0) errors.push(required(`${path}.resources`, `${atLeast} resource`));
  checkAlone(errors, resources, `${path}.resources`, 'resources');
  const at = `${path}.namespaces`;
  if (namespaces.length === 0 && !clusterScope) {
    const reason = 'resource rules that are not cluster scoped must supply at least one namespace';
    errors.push(required(at, reason));
  } else if (isAny(namespaces)) {
    checkAlone(errors, namespaces, at, 'namespaces');
  } else {
    for (const [i, namespace] of namespaces.entries()) {
      for (const message of dns1123Label(namespace)) {
        const reason = `each member of this list must be '*' or a DNS-1123 label; ${message}`;
        errors.push(invalid(`${at}[${i}]`, namespace, reason));
      }
    }
  }
}

/** One entry of a FlowSchema's rules. */
export function checkFlowRule(errors: FieldError[], rule: Partial<PolicyRule>, path: string): void {
  const { subjects = [], resourceRules = [], nonResourceRules = [] } = rule;
  if (subjects.length === 0) errors.push(required(`${path}.subjects`, 'subjects must contain at least one value'));
  for (const [i, subject] of subjects.entries()) checkSubject(errors, subject, `${path}.subjects[${i}]`);
  if (resourceRules.length === 0 && nonResourceRules.length === 0) {
    errors.push(required(path, 'at least one of resourceRules and nonResourceRules has to be non-empty'));
  }
  for (const [i, resourceRule] of resourceRules.entries())
    checkResourceRule(errors, resourceRule, `${path}.resourceRules[${i}]`);
  for (const [i, { verbs = [], nonResourceURLs = [] }] of nonResourceRules.entries()) {
    const at = `${path}.nonResourceRules[${i}]`;
    checkVerbs(errors, verbs, `${at}.verbs`);
    const urlsPath = `${at}.nonResourceURLs`;
    if (nonResourceURLs.length === 0) {
      errors.push(required(urlsPath, 'nonResourceURLs must contain at least one value'));
    } else if (isAny(nonResourceURLs)) {
      checkAlone(errors, nonResourceURLs, urlsPath, 'non-resource URLs');
    } else {
      for (const [j, url] of nonResourceURLs.entries()) {
        const problem = urlProblem(url);
        if (problem) errors.push(invalid(`${urlsPath}[${j}]`, url, problem));
      }
    }
  }
}
