/**
 * Lets users install their own release of a Kubernetes SIG's API over the bundled CRDs, which a mere read creates. A
 * bundled CRD that holds none of the user's objects is treated as if it were absent.
 */
import type { Draft } from '../../runtime/writes/resource-client.js';
import { isBundledDefinition, isUpstreamDefinitionName } from '../../schemas/apply/bundled-definitions.js';
import { parseManagedFields } from '../../schemas/apply/managed-fields.js';
import { managedFieldsForCreate } from '../../schemas/apply/managers.js';
import { AlreadyExistsError, NotFoundError } from '../../schemas/errors.js';
import { customResourceDefinition } from '../../schemas/custom/custom-resource-definition.js';
import { gatewayClassFeed } from '../../schemas/messages/gateway-feeds.js';
import type { Create, Written } from '../../schemas/messages/resource.js';
import { readManagedFields } from '../../schemas/meta/canonical.js';
import { cloneJson } from '../../schemas/meta/clone.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { formatTime } from '../../schemas/meta/time.js';
import { headerOf } from '../api-request.js';
import { aboutCall, type GatewayDependencies, type ResourceCall, type Verb } from '../resource-call.js';

const OWN_CLASS = 'troupe';

/** True if the call is about a bundled CRD that users may also install themselves. */
export const mayTakeOver = ({ definition }: Pick<ResourceCall, 'definition'>, name: string | undefined): boolean =>
  definition.type === customResourceDefinition.type && isUpstreamDefinitionName(name);

export const isHelm = ({ request }: ResourceCall): boolean => /^helm\b/i.test(headerOf(request, 'user-agent') ?? '');

type Readers = Pick<GatewayDependencies, 'caches' | 'catalog'>;

/** Returns the stored CRD if only Troupe has written it. */
export async function bundledDefinition(deps: Readers, name: string): Promise<KubeObject | undefined> {
  const definitions = await deps.caches.of(customResourceDefinition.type);
  await definitions.fresh();
  const entry = definitions.get(name);
  if (!entry || entry.object.metadata.deletionTimestamp) return undefined;
  return isBundledDefinition(parseManagedFields(readManagedFields(entry.bytes))) ? entry.object : undefined;
}

/** Returns the stored CRD if it is a bundled one without objects, apart from Troupe's own GatewayClass. */
export async function unusedDefinition(deps: Readers, name: string): Promise<KubeObject | undefined> {
  const stored = await bundledDefinition(deps, name);
  if (!stored) return undefined;
  const isEstablished = (stored['status']?.conditions ?? []).length > 0;
  if (!deps.catalog.customType(name)) return isEstablished ? undefined : stored;
  const objects = await deps.caches.of(name);
  await objects.fresh();
  const ownCount = name === gatewayClassFeed.type && objects.get(OWN_CLASS) ? 1 : 0;
  return objects.size === ownCount ? stored : undefined;
}

/**
 * Helm refuses to install a template over an object that lacks its release's labels, so its lookup must not find an
 * unused CRD. One that is in use stays visible: uninstalling the release would delete the user's objects with it.
 */
export const hiddenFromHelm =
  (get: Verb): Verb =>
  async (call) => {
    if (isHelm(call) && (await unusedDefinition(call.deps, call.path.name ?? '')))
      throw new NotFoundError(aboutCall(call));
    return get(call);
  };

/** Lets an update or a patch drop the storage version of an unused CRD, as installing a previous release of the API does. */
export const asTakeover =
  (write: Verb): Verb =>
  async (call) =>
    write((await unusedDefinition(call.deps, call.path.name ?? '')) ? { ...call, isTakeover: true } : call);

/** Creates the CRD, or replaces the unused bundled one of that name. Throws AlreadyExistsError for any other. */
export async function createOrTakeOver(
  call: ResourceCall,
  draft: Draft,
  options: Omit<Create, 'object'>,
): Promise<Written> {
  const { client, definition, deps } = call;
  try {
    return await client.create(definition.type, cloneJson(draft), options);
  } catch (error) {
    const bundled =
      error instanceof AlreadyExistsError && (await unusedDefinition(call.deps, draft.metadata.name ?? ''));
    if (!bundled) throw error;
    const { uid, resourceVersion } = bundled.metadata;
    const object = { ...draft, metadata: { ...draft.metadata, uid, resourceVersion } } as KubeObject;
    definition.applyDefaults(object);
    const managers = managedFieldsForCreate(
      object,
      { ...options, object },
      undefined,
      definition,
      formatTime(deps.clock.now()),
    );
    return client.replace(definition.type, object, { ...options, managers, isTakeover: true });
  }
}
