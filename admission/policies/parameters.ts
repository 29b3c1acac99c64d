/** Resolves a policy's parameter objects for one write. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import { matchesSelector } from '../../schemas/meta/label-selector.js';
import { type KubeObject, keyOf } from '../../schemas/meta/object.js';
import type { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { Binding, Policy } from './bound-policies.js';

/** A misconfigured policy or binding, which counts as a failure of the policy. */
export class ConfigurationError extends Error {}

type ParamKind = NonNullable<Policy['spec']['paramKind']>;
type ParamRef = NonNullable<Binding['spec']['paramRef']>;

/** Throws ConfigurationError unless the kind is served and stored. */
export function paramDefinition({ apiVersion = '', kind = '' }: ParamKind, kinds: KindCatalog): KindDefinition {
  const found = kinds.kinds.find(
    (definition) => definition.stored && definition.kind === kind && apiVersionOf(definition) === apiVersion,
  );
  if (found) return found;
  throw new ConfigurationError(`failed to find resource referenced by paramKind: '${apiVersion}, Kind=${kind}'`);
}

/** An empty result skips the policy, and `[undefined]` evaluates it without parameters. Throws ConfigurationError. */
export async function parametersOf(
  definition: KindDefinition | undefined,
  ref: ParamRef | undefined,
  namespace: string | undefined,
  known: ObjectLookup,
): Promise<readonly (KubeObject | undefined)[]> {
  if (!definition || !ref) return [undefined];
  const targetNamespace = paramNamespace(definition, ref, namespace);
  const found = ref.name
    ? await findByName(definition, ref.name, targetNamespace, known)
    : await findBySelector(definition, ref, targetNamespace, known);
  if (found.length === 0 && ref.parameterNotFoundAction === 'Deny') {
    throw new ConfigurationError('no params found for policy binding with `Deny` parameterNotFoundAction');
  }
  const { conversion } = definition;
  return conversion ? found.map((object) => conversion.fromStored(object)) : found;
}

function paramNamespace(
  { namespaced }: KindDefinition,
  ref: ParamRef,
  namespace: string | undefined,
): string | undefined {
  if (!namespaced) {
    if (!ref.namespace) return undefined;
    throw new ConfigurationError('paramRef.namespace must not be provided for a cluster-scoped `paramKind`');
  }
  const targetNamespace = ref.namespace || namespace;
  if (targetNamespace) return targetNamespace;
  throw new ConfigurationError(
    'cannot use namespaced paramRef in policy binding that matches cluster-scoped resources',
  );
}

async function findByName({ type }: KindDefinition, name: string, namespace: string | undefined, known: ObjectLookup) {
  const entry = await known.find(type, keyOf(namespace, name));
  return entry ? [entry.object] : [];
}

async function findBySelector(
  { type }: KindDefinition,
  { selector }: ParamRef,
  namespace: string | undefined,
  known: ObjectLookup,
) {
  const all = await known.all(type);
  return all.filter(({ metadata }) => {
    return metadata.namespace === namespace && matchesSelector(selector as never, metadata.labels);
  });
}
