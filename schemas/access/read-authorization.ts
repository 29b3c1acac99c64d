/** Parses and validates a user-written AuthorizationConfiguration (apiserver.config.k8s.io). */
import { parseDuration } from '../cel/values/time.js';
import { BOOL, listOf, mapOf, objectType, STRING } from '../cel/types/type.js';
import { declared } from '../kinds/admission/admission-variables.js';
import { duplicate, invalid, notSupported, required, tooMany } from '../meta/field-errors.js';
import { dns1123Subdomain } from '../meta/names.js';
import { child, type Fields, FieldReader } from '../encoding/yaml/field-reader.js';
import { type AccessExpression, readExpression, rejectDuplicates } from './access-expression.js';
import { type AuthorizerRules, builtInAuthorizers, type WebhookAuthorizerRules } from './authorizer-rules.js';

const VERSIONS: readonly unknown[] = ['v1', 'v1beta1', 'v1alpha1'].map(
  (version) => `apiserver.config.k8s.io/${version}`,
);
const CONDITIONS_MAX = 64;
const TIMEOUT_MS_MAX = 30_000;
const WEBHOOK_FIELDS = [
  'authorizedTTL',
  'cacheAuthorizedRequests',
  'unauthorizedTTL',
  'cacheUnauthorizedRequests',
  'timeout',
  'subjectAccessReviewVersion',
  'matchConditionSubjectAccessReviewVersion',
  'failurePolicy',
  'connectionInfo',
  'matchConditions',
];

const typeOf = (name: string, fields: Readonly<Record<string, ReturnType<typeof listOf>>>) =>
  objectType(`kubernetes.${name}`, (field) => (Object.hasOwn(fields, field) ? fields[field] : undefined));
const texts = (...names: readonly string[]) => Object.fromEntries(names.map((name) => [name, STRING]));
const RESOURCE = texts('namespace', 'verb', 'group', 'version', 'resource', 'subresource', 'name');
const REQUEST = typeOf('SubjectAccessReviewSpec', {
  ...texts('user', 'uid'),
  groups: listOf(STRING),
  extra: mapOf(STRING, listOf(STRING)),
  resourceAttributes: typeOf('ResourceAttributes', RESOURCE),
  nonResourceAttributes: typeOf('NonResourceAttributes', texts('path', 'verb')),
});
const VARIABLES = new Map([['request', declared(REQUEST)]]);

/** The message has one line per problem. */
class AuthorizationError extends Error {
  override readonly name = 'AuthorizationError';
}

/** `document` is parsed YAML or JSON. Throws an AuthorizationError that lists all problems. */
export function parseAuthorizationConfiguration(document: unknown): readonly AuthorizerRules[] {
  const reader = new FieldReader();
  const fields = reader.fields(document, '', ['apiVersion', 'kind', 'authorizers']);
  if (!VERSIONS.includes(fields['apiVersion']) || fields['kind'] !== 'AuthorizationConfiguration')
    throw new AuthorizationError(
      'the file must have "apiVersion: apiserver.config.k8s.io/v1" and "kind: AuthorizationConfiguration"',
    );
  const listed = reader.list(fields['authorizers'], 'authorizers');
  if (listed.length === 0) reader.reject(required('authorizers', 'at least one authorization mode must be defined'));
  const rules = listed.flatMap((entry, i) => readAuthorizer(reader, entry, `authorizers[${i}]`) ?? []);
  rejectDuplicates(
    reader,
    rules.map(({ name }) => name),
    (i) => `authorizers[${i}].name`,
  );
  const types = rules.map(({ type }) => type);
  for (const [i, type] of types.entries())
    if (type !== 'Webhook' && types.indexOf(type) < i) reader.reject(duplicate(`authorizers[${i}].type`, type));
  if (reader.problems.length > 0) throw new AuthorizationError(reader.problems.join('\n'));
  return rules;
}

function readAuthorizer(reader: FieldReader, value: unknown, path: string): AuthorizerRules | undefined {
  const fields = reader.fields(value, path, ['type', 'name', 'webhook']);
  const text = reader.text(fields['type'], child(path, 'type'));
  const name = reader.text(fields['name'], child(path, 'name'));
  if (name === '') reader.reject(required(child(path, 'name')));
  else
    for (const reason of dns1123Subdomain(name))
      reader.reject(invalid(child(path, 'name'), name, `authorizer name is invalid: ${reason}`));
  const at = child(path, 'webhook');
  if (text === 'Webhook') {
    if (fields['webhook']) return readWebhook(reader, reader.fields(fields['webhook'], at, WEBHOOK_FIELDS), at, name);
    return reader.reject(required(at, 'required when type=Webhook'));
  }
  const type = builtInAuthorizers.find((candidate) => candidate === text);
  if (fields['webhook']) reader.reject(invalid(at, 'non-null', 'may only be specified when type=Webhook'));
  if (type) return { type, name };
  const types = [...builtInAuthorizers, 'Webhook'].toSorted();
  return reader.reject(text ? notSupported(child(path, 'type'), text, types) : required(child(path, 'type')));
}

function readWebhook(reader: FieldReader, fields: Fields, path: string, name: string): WebhookAuthorizerRules {
  const timeoutMs = readDuration(reader, fields, path, 'timeout');
  if (timeoutMs === undefined) reader.reject(required(child(path, 'timeout')));
  else if (timeoutMs <= 0 || timeoutMs > TIMEOUT_MS_MAX)
    reader.reject(invalid(child(path, 'timeout'), fields['timeout'], 'must be > 0s and <= 30s'));
  const readTtl = (cache: string, ttl: string, otherwiseMs: number) => {
    const ms = readDuration(reader, fields, path, ttl) || otherwiseMs;
    if (ms < 0) reader.reject(invalid(child(path, ttl), fields[ttl], 'must be > 0s'));
    return reader.flag(fields[cache], child(path, cache), true) ? ms : 0;
  };
  const conditions = readConditions(reader, fields, path);
  return {
    type: 'Webhook',
    name,
    allowedMs: readTtl('cacheAuthorizedRequests', 'authorizedTTL', 300_000),
    deniedMs: readTtl('cacheUnauthorizedRequests', 'unauthorizedTTL', 30_000),
    timeoutMs: timeoutMs ?? 0,
    reviewVersion: readChoice(reader, fields, path, 'subjectAccessReviewVersion', ['v1', 'v1beta1']) ?? 'v1',
    deniesOnError: readChoice(reader, fields, path, 'failurePolicy', ['NoOpinion', 'Deny']) === 'Deny',
    kubeconfig: readConnection(reader, fields['connectionInfo'], child(path, 'connectionInfo')),
    conditions,
  };
}

function readDuration(reader: FieldReader, fields: Fields, path: string, name: string): number | undefined {
  const text = reader.text(fields[name], child(path, name));
  if (text === '') return undefined;
  const duration = parseDuration(text);
  if (!duration) reader.reject(invalid(child(path, name), text, 'must be a duration, such as 30s or 5m'));
  return duration && Number(duration.nanos) / 1_000_000;
}

function readChoice<T extends string>(
  reader: FieldReader,
  fields: Fields,
  path: string,
  name: string,
  choices: readonly T[],
): T | undefined {
  const text = reader.text(fields[name], child(path, name));
  const choice = choices.find((candidate) => candidate === text);
  if (!choice) reader.reject(text ? notSupported(child(path, name), text, choices) : required(child(path, name)));
  return choice;
}

function readConnection(reader: FieldReader, value: unknown, path: string): string {
  const fields = reader.fields(value, path, ['type', 'kubeConfigFile']);
  readChoice(reader, fields, path, 'type', ['KubeConfigFile']);
  const at = child(path, 'kubeConfigFile');
  const file = reader.text(fields['kubeConfigFile'], at);
  if (file === '') reader.reject(required(at));
  else if (!file.startsWith('/')) reader.reject(invalid(at, file, 'must be an absolute path'));
  return file;
}

function readConditions(reader: FieldReader, fields: Fields, path: string): readonly AccessExpression[] {
  const at = child(path, 'matchConditions');
  const listed = reader.list(fields['matchConditions'], at);
  if (listed.length > CONDITIONS_MAX) reader.reject(tooMany(at, listed.length, CONDITIONS_MAX));
  if (listed.length === 0) return [];
  readChoice(reader, fields, path, 'matchConditionSubjectAccessReviewVersion', ['v1']);
  const conditions = listed.slice(0, CONDITIONS_MAX).flatMap((entry, i) => {
    const condition = reader.fields(entry, `${at}[${i}]`, ['expression']);
    const where = `${at}[${i}].expression`;
    return readExpression(reader, reader.text(condition['expression'], where), where, VARIABLES, [BOOL]) ?? [];
  });
  rejectDuplicates(
    reader,
    conditions.map(({ text }) => text),
    (i) => `${at}[${i}].expression`,
  );
  return conditions;
}
