/** Keeps a service's new domain from opening it: the domain gets the access rules of the others with its first write. */
import type { KubeObject } from '../../schemas/meta/object.js';
import type { Manifest } from '../convert/conversion.js';
import {
  type Annotations,
  accessRulesIn,
  areSameRules,
  countRules,
  findWeakeningRule,
  includesRules,
} from './access-rules.js';
import { addKeptAnnotations, type KeptDomain, keptNameOf, listKeptDomains } from './kept-annotations.js';
import type { Doubt } from './other-projects.js';
import type { Step } from './plan-step.js';
import type { StackApi } from './stack-api.js';
import { idOf, serviceOf } from './stack-objects.js';
import { isIngress } from './taken-domains.js';

type PlannedStep = Pick<Step, 'action' | 'object' | 'live'>;

interface Domain {
  /** The name of its Ingress. */
  readonly name: string;
  readonly rules: Annotations;
}

export interface Inheritance {
  readonly ingress: Manifest;
  /** The service's domain with the most access rules. */
  readonly source: Domain;
  /** A domain of the service whose rules differ from those of `source`. */
  readonly dissenter: Domain | undefined;
}

/** Whether the step creates a domain, or moves one from another service. */
const addsDomain = ({ action, object, live }: PlannedStep): boolean =>
  isIngress(object) && (action === 'create' || (live !== undefined && serviceOf(live) !== serviceOf(object)));

const liveDomain = ({ metadata }: KubeObject): Domain => ({
  name: metadata.name,
  rules: accessRulesIn(metadata.annotations),
});

const keptDomain = ({ name, annotations }: KeptDomain): Domain => ({ name, rules: accessRulesIn(annotations) });

const countDomains = (objects: readonly (Manifest | KubeObject)[], sibling: Manifest): number =>
  objects.filter((one) => isIngress(one) && serviceOf(one) === serviceOf(sibling)).length;

/** `removed` are the objects that the same deployment deletes. It writes nothing. Throws if a domain cannot be made as closed as the others. */
export async function findInheritances(
  api: StackApi,
  steps: readonly PlannedStep[],
  removed: readonly KubeObject[],
): Promise<Inheritance[]> {
  const created = steps.filter(({ action }) => action === 'create').map(({ object }) => object);
  // A domain that replaces another gets all annotations of that one instead. A service that gains domains renames none.
  const isRenamed = ({ action, object }: PlannedStep): boolean =>
    action === 'create' && countDomains(created, object) <= countDomains(removed, object);
  const added = steps.filter((step) => addsDomain(step) && !isRenamed(step));
  if (added.length === 0) return [];
  const [ingresses, kept] = await Promise.all([api.list('Ingress'), listKeptDomains(api)]);
  return added.flatMap((step) => inheritanceOf(step, ingresses.items, kept) ?? []);
}

function inheritanceOf(
  { object: ingress, live }: PlannedStep,
  ingresses: readonly KubeObject[],
  kept: readonly KeptDomain[],
): Inheritance | undefined {
  const service = serviceOf(ingress);
  const earlier = live ? undefined : kept.find(({ name }) => name === ingress.metadata.name);
  const own = { name: ingress.metadata.name, rules: accessRulesIn(live?.metadata.annotations ?? earlier?.annotations) };
  const hasRules = countRules(own.rules) > 0;
  // A domain that returns to its service is as protected as it was.
  if (hasRules && earlier && (earlier.service ?? service) === service) return undefined;
  const served = ingresses.filter((one) => serviceOf(one) === service).map(liveDomain);
  // After `stack rm`, only the kept annotations show that the service was protected.
  const domains = served.length > 0 ? served : kept.filter((one) => one.service === service).map(keptDomain);
  const [source] = domains.toSorted((a, b) => countRules(b.rules) - countRules(a.rules));
  if (!source || countRules(source.rules) === 0) return undefined;
  const weakening = findWeakeningRule(own.rules, source.rules);
  if (weakening) {
    const holder = live ? `Ingress ${own.name}` : `ConfigMap ${keptNameOf(ingress)}`;
    throw new Error(
      `cannot move ${own.name} to service ${service}, because its annotation ${weakening} could weaken the access rules of ${source.name}: remove the annotation from ${holder}, or add it to ${source.name}`,
    );
  }
  if (includesRules(own.rules, source.rules)) return undefined;
  const dissenter = hasRules ? own : domains.find(({ rules }) => !areSameRules(rules, source.rules));
  return { ingress, source, dissenter };
}

export function doubtAbout({ ingress, source, dissenter }: Inheritance): Doubt[] {
  if (!dissenter) return [];
  const difference = `the Ingresses ${source.name} and ${dissenter.name} of service ${serviceOf(ingress)} have different access rules`;
  return [
    {
      text: `${difference}, and ${ingress.metadata.name} would get those of ${source.name}`,
      refusal: `${difference}: pass --yes to give ${ingress.metadata.name} those of ${source.name}`,
    },
  ];
}

/**
 * Call before `passOnAnnotations`, after which a new domain would look like one that returns with its own rules. Returns
 * a message for each domain that gets rules. Idempotent.
 */
export async function inheritAccessRules(
  api: StackApi,
  steps: readonly PlannedStep[],
  removed: readonly KubeObject[],
): Promise<string[]> {
  const inheritances = await findInheritances(api, steps, removed);
  for (const { ingress, source } of inheritances) await addKeptAnnotations(api, ingress, source.rules);
  return inheritances.map(
    ({ ingress, source }) =>
      `${idOf(ingress)} gets the access rules of ${source.name}: ${Object.keys(source.rules).join(', ')}`,
  );
}
