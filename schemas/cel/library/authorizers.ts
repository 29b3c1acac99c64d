import { trimSpace } from '../../go/strings.js';
import { scaled } from '../cost/size.js';
import { dns1123Label, dns1123Subdomain } from '../../meta/names.js';
import { type Authorizer, type Decision, GroupCheck, PathCheck } from '../values/authorizer.js';
import { Failure } from '../values/failure.js';
import { PER_CHARACTER, sizeOf } from './costs.js';
import type { Cost, Definition } from './overload.js';

const AUTHORIZER = 'kubernetes.authorization.Authorizer';
const PATH = 'kubernetes.authorization.PathCheck';
const GROUP = 'kubernetes.authorization.GroupCheck';
const RESOURCE = 'kubernetes.authorization.ResourceCheck';
const DECISION = 'kubernetes.authorization.Decision';

/** The cost that Kubernetes assigns to one authorization check. */
const CHECK_COST = 350_000;
const checking: Cost = { actual: () => CHECK_COST, estimated: () => CHECK_COST };

/** A selector is a list of requirements. Each takes at least two characters and allocates a struct and a list. */
const selectorCost = (length: number): number =>
  10 + scaled(length, PER_CHARACTER) + scaled(scaled(length, 0.5), 10 + 40);
const selecting: Cost = {
  actual: ([, selector]) => selectorCost(sizeOf(selector!)),
  estimated: (call) => selectorCost(call.size(1).max),
};

function requireNonEmpty(text: string, what: string): string {
  if (trimSpace(text) === '') throw new Failure(`${what} must not be empty`);
  return text;
}

function accountOf(authorizer: Authorizer, namespace: string, name: string): Authorizer {
  if (dns1123Subdomain(name).length > 0) throw new Failure('Invalid service account name');
  if (dns1123Label(namespace).length > 0) throw new Failure('Invalid service account namespace');
  const groups = ['system:serviceaccounts', `system:serviceaccounts:${namespace}`];
  return authorizer.of({ name: `system:serviceaccount:${namespace}:${name}`, groups });
}

const readDecision = (read: (answer: Decision['answer']) => boolean | string) => (args: readonly Decision[]) =>
  read(args[0]!.answer);

type Part = 'subresource' | 'namespace' | 'name' | 'fieldSelector' | 'labelSelector';
const narrowingOverload = (part: Part, cost?: Cost): Definition => [
  `${RESOURCE} ${part}(string): ${RESOURCE}`,
  ([check, text]) => check.with({ [part]: text }),
  cost,
];

export const authorizerFunctions: readonly Definition[] = [
  [
    `${AUTHORIZER} path(string): ${PATH}`,
    ([authorizer, path]) => new PathCheck(authorizer, requireNonEmpty(path, 'path')),
  ],
  [`${AUTHORIZER} group(string): ${GROUP}`, ([authorizer, group]) => new GroupCheck(authorizer, group)],
  [
    `${AUTHORIZER} serviceAccount(string, string): ${AUTHORIZER}`,
    ([authorizer, namespace, name]) => accountOf(authorizer, namespace, name),
  ],
  [
    `${GROUP} resource(string): ${RESOURCE}`,
    ([group, resource]) => group.resource(requireNonEmpty(resource, 'resource')),
  ],
  narrowingOverload('subresource'),
  narrowingOverload('namespace'),
  narrowingOverload('name'),
  narrowingOverload('fieldSelector', selecting),
  narrowingOverload('labelSelector', selecting),
  [`${PATH} check(string): ${DECISION}`, ([path, verb]) => path.check(verb), checking],
  [`${RESOURCE} check(string): ${DECISION}`, ([resource, verb]) => resource.check(verb), checking],
  [`${DECISION} errored(): bool`, readDecision(({ error }) => error !== undefined)],
  [`${DECISION} error(): string`, readDecision(({ error }) => error ?? '')],
  [`${DECISION} allowed(): bool`, readDecision(({ allowed }) => allowed)],
  [`${DECISION} reason(): string`, readDecision(({ reason }) => reason)],
];
