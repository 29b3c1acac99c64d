/**
 * Parses and validates a user-written audit policy. Unlike Kubernetes, it rejects unknown fields, because a misspelled
 * field would log data that was meant to be omitted.
 */
import { invalid, notSupported, required } from '../meta/field-errors.js';
import { dns1123Subdomain } from '../meta/names.js';
import { child, FieldReader } from '../encoding/yaml/field-reader.js';
import {
  type AuditedResources,
  type AuditLevel,
  auditLevels,
  type AuditPolicy,
  type AuditRule,
  type AuditStage,
  auditStages,
} from './audit-policy.js';

const API_VERSION = 'audit.k8s.io/v1';
const POLICY_FIELDS = ['apiVersion', 'kind', 'metadata', 'rules', 'omitStages', 'omitManagedFields'];
const RULE_FIELDS = [
  'level',
  'users',
  'userGroups',
  'verbs',
  'resources',
  'namespaces',
  'nonResourceURLs',
  'omitStages',
  'omitManagedFields',
];

/** The message has one line per problem. */
class AuditPolicyError extends Error {
  override readonly name = 'AuditPolicyError';
}

/** `document` is parsed YAML or JSON. Throws an AuditPolicyError that lists all problems. */
export function parseAuditPolicy(document: unknown): AuditPolicy {
  const reader = new FieldReader();
  const fields = reader.fields(document, '', POLICY_FIELDS);
  const { apiVersion, kind } = fields;
  if (apiVersion !== API_VERSION || kind !== 'Policy')
    throw new AuditPolicyError(
      `not an audit policy: the file must have "apiVersion: ${API_VERSION}" and "kind: Policy"`,
    );
  const policyDefaults = {
    omitStages: readStages(reader, fields['omitStages'], 'omitStages'),
    omitManagedFields: reader.flag(fields['omitManagedFields'], 'omitManagedFields'),
  };
  const listed = reader.list(fields['rules'], 'rules');
  const rules = listed.map((rule, i) => readRule(reader, rule, `rules[${i}]`, policyDefaults));
  if (listed.length === 0) reader.report('rules: Required value: a policy without rules would log nothing');
  if (reader.problems.length > 0) throw new AuditPolicyError(reader.problems.join('\n'));
  return rules;
}

function readRule(
  reader: FieldReader,
  value: unknown,
  path: string,
  policyDefaults: Pick<AuditRule, 'omitStages' | 'omitManagedFields'>,
): AuditRule {
  const fields = reader.fields(value, path, RULE_FIELDS);
  const texts = (name: string) => reader.texts(fields[name], child(path, name));
  const stages = readStages(reader, fields['omitStages'], child(path, 'omitStages'));
  const at = child(path, 'resources');
  const rule = {
    level: readLevel(reader, fields['level'], child(path, 'level')),
    users: texts('users'),
    userGroups: texts('userGroups'),
    verbs: texts('verbs'),
    resources: reader.list(fields['resources'], at).map((entry, i) => readResources(reader, entry, `${at}[${i}]`)),
    namespaces: texts('namespaces'),
    nonResourceURLs: texts('nonResourceURLs'),
    omitStages: [...new Set([...policyDefaults.omitStages, ...stages])],
    omitManagedFields: reader.flag(
      fields['omitManagedFields'],
      child(path, 'omitManagedFields'),
      policyDefaults.omitManagedFields,
    ),
  };
  checkPaths(reader, rule, child(path, 'nonResourceURLs'));
  return rule;
}

function readLevel(reader: FieldReader, value: unknown, path: string): AuditLevel {
  const text = reader.text(value, path);
  const level = auditLevels.find((candidate) => candidate === text);
  if (!level) reader.reject(text === '' ? required(path) : notSupported(path, text, auditLevels));
  return level ?? 'None';
}

function readStages(reader: FieldReader, value: unknown, path: string): readonly AuditStage[] {
  return reader.texts(value, path).flatMap((text, i) => {
    const stage = auditStages.find((candidate) => candidate === text);
    if (!stage) reader.reject(invalid(`${path}[${i}]`, text, `allowed stages are ${auditStages.join(',')}`));
    return stage ?? [];
  });
}

function readResources(reader: FieldReader, value: unknown, path: string): AuditedResources {
  const fields = reader.fields(value, path, ['group', 'resources', 'resourceNames']);
  const group = reader.text(fields['group'], child(path, 'group'));
  const resources = reader.texts(fields['resources'], child(path, 'resources'));
  const resourceNames = reader.texts(fields['resourceNames'], child(path, 'resourceNames'));
  // A common mistake is to include the version, as in `apps/v1`.
  if (group !== '' && group !== '*')
    for (const reason of dns1123Subdomain(group)) reader.reject(invalid(child(path, 'group'), group, reason));
  if (resourceNames.length > 0 && resources.length === 0) {
    const reason = 'using resourceNames requires at least one resource';
    reader.reject(invalid(child(path, 'resourceNames'), resourceNames, reason));
  }
  return { group, resources, resourceNames };
}

function checkPaths(reader: FieldReader, rule: AuditRule, path: string): void {
  const { nonResourceURLs: urls, resources, namespaces } = rule;
  for (const [i, url] of urls.entries()) {
    if (url === '*') continue;
    if (!url.startsWith('/'))
      reader.reject(invalid(`${path}[${i}]`, url, "non-resource URL rules must begin with a '/' character"));
    if (url.slice(0, -1).includes('*')) {
      const reason = "non-resource URL wildcards '*' must be the final character of the rule";
      reader.reject(invalid(`${path}[${i}]`, url, reason));
    }
  }
  if (urls.length > 0 && resources.length + namespaces.length > 0)
    reader.reject(invalid(path, urls, 'rules cannot apply to both regular resources and non-resource URLs'));
}
