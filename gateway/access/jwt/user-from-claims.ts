/** Maps the claims of a JWT to a user. */
import { type AccessExpression, evaluateAccessExpression } from '../../../schemas/access/access-expression.js';
import type { ClaimMapping, TokenIssuerRules, TokenRule } from '../../../schemas/access/token-issuer.js';
import type { JsonObject } from '../../../schemas/patch/json-value.js';
import type { User } from '../user.js';

type Claims = JsonObject;

/**
 * Throws an Error with Kubernetes' message if the claims are not acceptable. The caller must have verified the token's
 * signature, validity period and audience.
 */
export function userFromClaims(rules: TokenIssuerRules, claims: Claims): User {
  const user: User = {
    name: nameIn(rules.username, claims),
    uid: rules.uid && textOf(rules.uid, claims, 'uid'),
    groups: rules.groups ? groupsIn(rules.groups, claims) : [],
    extra: extraIn(rules, claims),
  };
  for (const { claim, value } of rules.requiredClaims) {
    if (claims[claim] === undefined) throw new Error(`required claim ${claim} not present in ID token`);
    if (claims[claim] !== value) throw new Error(`required claim ${claim} value does not match. Want = ${value}`);
  }
  checkRules(rules.claimRules, claims);
  const { name: username, uid = '', groups, extra = {} } = user;
  checkRules(rules.userRules, { username, uid, groups, extra });
  return { ...user, groups: [...groups, 'system:authenticated'] };
}

function nameIn(mapping: ClaimMapping, claims: Claims): string {
  if ('claim' in mapping && mapping.claim === 'email') {
    const { email_verified: isVerified = true } = claims;
    if (isVerified !== true) throw new Error('email not verified');
  }
  return textOf(mapping, claims, 'username');
}

function textOf(mapping: ClaimMapping, claims: Claims, what: string): string {
  const value = 'claim' in mapping ? claims[mapping.claim] : evaluateAccessExpression(mapping.expression, claims);
  if (typeof value !== 'string' || value === '') throw new Error(`the ${what} must be a non-empty string`);
  return 'claim' in mapping ? mapping.prefix + value : value;
}

/** A single string counts as one group. */
function groupsIn(mapping: ClaimMapping, claims: Claims): readonly string[] {
  if ('expression' in mapping) return textsOf(mapping.expression, claims);
  const value = claims[mapping.claim];
  return value === undefined ? [] : texts(value, `claim ${mapping.claim}`).map((group) => mapping.prefix + group);
}

function extraIn({ extra }: TokenIssuerRules, claims: Claims): User['extra'] {
  const { jti } = claims;
  const all: Record<string, readonly string[]> = {};
  if (typeof jti === 'string' && jti !== '') all['authentication.kubernetes.io/credential-id'] = [`JTI=${jti}`];
  for (const { key, value } of extra) {
    const values = textsOf(value, claims);
    if (values.length > 0) all[key] = values;
  }
  return Object.keys(all).length > 0 ? all : undefined;
}

/** Empty strings are dropped. */
const textsOf = (expression: AccessExpression, claims: Claims): readonly string[] =>
  texts(evaluateAccessExpression(expression, claims) ?? [], `expression '${expression.text}'`).filter(
    (text) => text !== '',
  );

function texts(value: unknown, what: string): readonly string[] {
  const all: readonly unknown[] = [value].flat();
  if (all.every((item) => typeof item === 'string')) return all;
  throw new Error(`${what} must return a string or a list of strings`);
}

function checkRules(rules: readonly TokenRule[], about: unknown): void {
  for (const { expression, message } of rules)
    if (evaluateAccessExpression(expression, about) !== true)
      throw new Error(`validation expression '${expression.text}' failed: ${message}`);
}
