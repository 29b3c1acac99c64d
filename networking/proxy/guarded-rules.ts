/**
 * Guarded rules are those that restrict access. Dropping one would hand its requests to a shorter, unrestricted path,
 * so a guarded rule that cannot be served fails closed.
 */
import { escapeRegex } from './canonical-path.js';
import type { ProxyAction, PathMatch, ProxyRule } from './routing-table.js';

export const CLOSED: ProxyAction = { kind: 'answer', status: 503, reason: 'closed' };

const isClosed = (action: ProxyAction): boolean => action.kind === 'answer' && action.reason === 'closed';

/** Returns a key that is equal for rules that admit the same clients, or undefined for an unrestricted rule. */
export function guardOf({ filters = {}, action }: Pick<ProxyRule, 'filters' | 'action'>): string | undefined {
  // A route filter that cannot be applied may be one that authenticates.
  if (isClosed(action) || (action.kind === 'answer' && action.reason === 'invalid-filter')) return 'closed';
  const { allowedSources, deniedSources, users, forwardAuth, clientCertificate, satisfiesAny } = filters;
  const checks = [allowedSources, deniedSources, users, forwardAuth, clientCertificate];
  return checks.some(Boolean) ? JSON.stringify([checks, satisfiesAny]) : undefined;
}

/**
 * Replaces a rule that cannot be served: with nothing if it was unrestricted, else with a rule that rejects at least
 * its paths.
 */
export function failClosed(rule: ProxyRule, isPathValid: boolean): ProxyRule[] {
  if (guardOf(rule) === undefined) return [];
  const { id, source, path } = rule;
  return [{ id, source, path: isPathValid ? path : literalStart(path), action: CLOSED }];
}

const LITERAL_CHARS_MAX = 200;

/** Matches every path that begins with the literal text at the start of an invalid path or regular expression. */
function literalStart({ value }: PathMatch): PathMatch {
  const literal = /^\/[\w/-]*(?![*?{])/.exec(value.slice(0, LITERAL_CHARS_MAX))?.[0];
  const hasAlternatives = value.replaceAll(/\([^()]*\)/g, '').includes('|');
  return { kind: 'regex', value: escapeRegex(literal && !hasAlternatives ? literal : '/'), ignoresCase: true };
}
