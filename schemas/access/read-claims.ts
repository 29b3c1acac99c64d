/** Parses a JWT issuer's validation rules and the mappings from token claims to a user. */
import { parse } from '../cel/syntax/parser.js';
import { walkExpression } from '../cel/syntax/children.js';
import { BOOL, DYN, listOf, mapOf, objectType, STRING } from '../cel/types/type.js';
import { declared } from '../kinds/admission/admission-variables.js';
import { invalid, required } from '../meta/field-errors.js';
import { child, type FieldReader } from '../encoding/yaml/field-reader.js';
import { type AccessExpression, readExpression, rejectDuplicates } from './access-expression.js';
import type { ClaimMapping, TokenIssuerRules, TokenRule } from './token-issuer.js';

const CLAIMS = new Map([['claims', declared(mapOf(STRING, DYN))]]);
const TEXTS = listOf(STRING);
const USER_FIELDS = new Map([
  ['username', STRING],
  ['uid', STRING],
  ['groups', TEXTS],
  ['extra', mapOf(STRING, TEXTS)],
]);
const USER = new Map([['user', declared(objectType('kubernetes.UserInfo', (name) => USER_FIELDS.get(name)))]]);
const NOT_BOTH = "claim and expression can't both be set";

type Mappings = Pick<TokenIssuerRules, 'username' | 'groups' | 'uid' | 'extra'>;
type ClaimRules = Pick<TokenIssuerRules, 'requiredClaims' | 'claimRules'>;

export function readClaimRules(reader: FieldReader, value: unknown, path: string): ClaimRules {
  const requiredClaims: { claim: string; value: string }[] = [];
  const claimRules: TokenRule[] = [];
  const rules = reader.list(value, path).map((entry, i) => {
    const at = `${path}[${i}]`;
    const fields = reader.fields(entry, at, ['claim', 'requiredValue', 'expression', 'message']);
    const text = (name: string) => reader.text(fields[name], child(at, name));
    const rule = { claim: text('claim'), expression: text('expression') };
    if (rule.claim && rule.expression) reader.reject(invalid(at, rule.claim, NOT_BOTH));
    else if (rule.claim) requiredClaims.push({ claim: rule.claim, value: text('requiredValue') });
    else if (!rule.expression) reader.reject(required(at, 'claim or expression is required'));
    else {
      const expression = readExpression(reader, rule.expression, child(at, 'expression'), CLAIMS, [BOOL]);
      if (expression) claimRules.push({ expression, message: text('message') });
    }
    return rule;
  });
  for (const name of ['claim', 'expression'] as const)
    rejectDuplicates(
      reader,
      rules.map((rule) => rule[name]),
      (i) => `${path}[${i}].${name}`,
    );
  return { requiredClaims, claimRules };
}

export function readUserRules(reader: FieldReader, value: unknown, path: string): readonly TokenRule[] {
  const rules = reader.list(value, path).flatMap((entry, i) => {
    const at = `${path}[${i}]`;
    const fields = reader.fields(entry, at, ['expression', 'message']);
    const text = reader.text(fields['expression'], child(at, 'expression'));
    const expression = readExpression(reader, text, child(at, 'expression'), USER, [BOOL]);
    return expression ? { expression, message: reader.text(fields['message'], child(at, 'message')) } : [];
  });
  rejectDuplicates(
    reader,
    rules.map(({ expression }) => expression.text),
    (i) => `${path}[${i}].expression`,
  );
  return rules;
}

/** Returns undefined if the username mapping is missing or invalid. */
export function readClaimMappings(
  reader: FieldReader,
  value: unknown,
  path: string,
  rules: readonly TokenRule[],
): Mappings | undefined {
  const fields = reader.fields(value, path, ['username', 'groups', 'uid', 'extra']);
  const username = readMapping(reader, fields['username'], child(path, 'username'), true);
  const groups = readMapping(reader, fields['groups'], child(path, 'groups'), true);
  const uid = readMapping(reader, fields['uid'], child(path, 'uid'), false);
  const extra = readExtra(reader, fields['extra'], child(path, 'extra'));
  if (!username) {
    if (!fields['username']) reader.reject(required(child(path, 'username'), 'claim or expression is required'));
    return undefined;
  }
  const others = [...rules.map(({ expression }) => expression), ...extra.map((entry) => entry.value)];
  checkEmail(reader, username, others, child(path, 'username.expression'));
  return { username, groups, uid, extra };
}

function readMapping(reader: FieldReader, value: unknown, path: string, hasPrefix: boolean): ClaimMapping | undefined {
  if (value === undefined || value === null) return undefined;
  const fields = reader.fields(value, path, ['claim', 'expression', ...(hasPrefix ? ['prefix'] : [])]);
  const claim = reader.text(fields['claim'], child(path, 'claim'));
  const text = reader.text(fields['expression'], child(path, 'expression'));
  const prefix = reader.text(fields['prefix'], child(path, 'prefix'));
  if (claim && text) return reader.reject(invalid(path, '', NOT_BOTH));
  if (!claim && !text) return reader.reject(required(path, 'claim or expression is required'));
  if (claim) {
    const reason = 'prefix is required when claim is set. It can be set to an empty string to disable prefixing';
    if (hasPrefix && typeof fields['prefix'] !== 'string') reader.reject(required(child(path, 'prefix'), reason));
    return { claim, prefix };
  }
  if (fields['prefix'] !== undefined)
    reader.reject(invalid(child(path, 'prefix'), prefix, 'may not be specified when expression is set'));
  const expression = readExpression(reader, text, child(path, 'expression'), CLAIMS);
  return expression && { expression };
}

function readExtra(reader: FieldReader, value: unknown, path: string): Mappings['extra'] {
  const extra = reader.list(value, path).flatMap((entry, i) => {
    const at = `${path}[${i}]`;
    const fields = reader.fields(entry, at, ['key', 'valueExpression']);
    const key = reader.text(fields['key'], child(at, 'key'));
    for (const reason of keyProblems(key)) reader.reject(invalid(child(at, 'key'), key, reason));
    const text = reader.text(fields['valueExpression'], child(at, 'valueExpression'));
    const expression = readExpression(reader, text, child(at, 'valueExpression'), CLAIMS);
    return expression ? { key, value: expression } : [];
  });
  rejectDuplicates(
    reader,
    extra.map(({ key }) => key),
    (i) => `${path}[${i}].key`,
  );
  return extra;
}

function keyProblems(key: string): readonly string[] {
  const problems: string[] = [];
  if (!/^[^/\s]+\.[^/\s]+\/\S+$/.test(key)) problems.push('must be a domain-prefixed path (such as "acme.io/foo")');
  if (key !== key.toLowerCase()) problems.push('must be lowercase');
  if (/^(?:[^/]*\.)?(?:kubernetes|k8s)\.io\//.test(key))
    problems.push('k8s.io, kubernetes.io and their subdomains are reserved for Kubernetes use');
  return problems;
}

/**
 * Many issuers let users set any email address on their account. A username taken from `email` therefore requires a
 * check of `email_verified`.
 */
function checkEmail(
  reader: FieldReader,
  username: ClaimMapping,
  others: readonly AccessExpression[],
  path: string,
): void {
  if (!('expression' in username) || !readsClaim(username.expression, 'email')) return;
  if ([username.expression, ...others].some((expression) => readsClaim(expression, 'email_verified'))) return;
  const reason =
    'claims.email_verified must be used in claimMappings.username.expression or claimMappings.extra[*].valueExpression or claimValidationRules[*].expression when claims.email is used in claimMappings.username.expression';
  reader.reject(invalid(path, username.expression.text, reason));
}

function readsClaim({ text }: AccessExpression, claim: string): boolean {
  const parsed = parse(text);
  let isRead = false;
  if ('expression' in parsed)
    walkExpression(parsed.expression, (node) => {
      if (node.kind === 'select' && node.field === claim && node.operand.kind === 'identifier') isRead = true;
      return !isRead;
    });
  return isRead;
}
