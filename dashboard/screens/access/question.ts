/** Reads what the user asks about: a verb, and a resource as kubectl names it. Pure. */
import { findKind, type Kind } from '../../data/use-discovery.js';
import { type Action, allows, type Rule } from './rules.js';

export interface Question extends Action {
  readonly kind: Kind | undefined;
  /** One object of the resource. */
  readonly name: string | undefined;
  /** Set if neither the server nor any rule knows the resource, as after a typing error. */
  readonly unknownType: string | undefined;
}

/**
 * Accepts `deploy`, `deployments.apps`, `pods/exec` and `secrets/tls`. What follows the slash is a subresource if the
 * server or a rule has one of that name, such as `nodes/metrics`, and otherwise an object's name.
 */
export function parseQuestion(verb: string, text: string, kinds: readonly Kind[], rules: readonly Rule[]): Question {
  const [type = '', ...rest] = text.trim().split('/');
  const suffix = rest.join('/');
  const kind = findKind(kinds, type);
  const [first = '', ...groupParts] = type.split('.');
  const plural = kind?.plural ?? first;
  const group = kind?.group ?? (groupParts.join('.') || undefined);
  const isInRule = (resource: string): boolean =>
    rules.some((rule) => rule.resources?.includes(resource) && allows(rule, { verb: '', group, resource }));
  const isSubresource = suffix !== '' && (kind?.subresources.includes(suffix) || isInRule(`${plural}/${suffix}`));
  const resource = isSubresource ? `${plural}/${suffix}` : plural;
  const name = isSubresource || suffix === '' ? undefined : suffix;
  const isKnown = type === '' || kind !== undefined || isInRule(resource);
  return { verb, group, resource, kind, name, unknownType: isKnown ? undefined : type };
}

/** Without a name in the question, a rule for some named objects counts too. */
export function answers(rule: Rule, question: Question): boolean {
  const { resourceNames = [] } = rule;
  const { name } = question;
  return allows(rule, question) && (name === undefined || resourceNames.length === 0 || resourceNames.includes(name));
}
