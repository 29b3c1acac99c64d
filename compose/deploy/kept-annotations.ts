/**
 * Users protect a domain by annotating its Ingress. A ConfigMap keeps these annotations while the Ingress is deleted,
 * so that the domain never returns without them, under its old name or a new one. It lacks the stack's labels, so no
 * command prunes or removes it.
 */
import { CLUSTER_ISSUER } from '../../schemas/domains/issuance.js';
import { HUB_ONLY_ANNOTATION } from '../../schemas/federation/federated-namespace.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { STATE_PREFIX } from '../../schemas/meta/state-annotations.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import type { Manifest } from '../convert/conversion.js';
import type { Annotations } from './access-rules.js';
import type { Step } from './plan-step.js';
import type { StackApi } from './stack-api.js';
import { idOf, serviceOf } from './stack-objects.js';
import { isIngress } from './taken-domains.js';

/** Owns the restored annotations, so that later deployments leave them alone. */
const KEPT_MANAGER = 'troupe-kept-annotations';
/** Marks the ConfigMaps, so that they can be listed. */
const KEPT_LABEL = 'stack.troupe.dev/kept-annotations';
const KEPT_PREFIX = 'kept.';
const GENERATED_PREFIXES = ['stack.troupe.dev/', 'kubectl.kubernetes.io/', STATE_PREFIX];

export const keptNameOf = ({ metadata }: Manifest | KubeObject): string => `${KEPT_PREFIX}${metadata.name}`;

const isGenerated = (key: string): boolean =>
  key === CLUSTER_ISSUER || GENERATED_PREFIXES.some((prefix) => key.startsWith(prefix));

const addedTo = (ingress: KubeObject | undefined): Annotations =>
  Object.fromEntries(Object.entries(ingress?.metadata.annotations ?? {}).filter(([key]) => !isGenerated(key)));

const readAdded = async (api: StackApi, ingress: KubeObject): Promise<Annotations> =>
  addedTo((await api.find('Ingress', ingress.metadata.name)) ?? ingress);

/** Throws if the name belongs to a ConfigMap that `keep` did not write. */
async function findKept(api: StackApi, ingress: Manifest | KubeObject): Promise<KubeObject | undefined> {
  const kept = await api.find('ConfigMap', keptNameOf(ingress));
  if (!kept || kept.metadata.annotations?.[HUB_ONLY_ANNOTATION] === 'true') return kept;
  throw new Error(
    `ConfigMap ${kept.metadata.name} has a name that is reserved for the domain's annotations: rename it`,
  );
}

/** Returns the ID of the ConfigMap. */
async function keep(
  api: StackApi,
  ingress: Manifest | KubeObject,
  added: Annotations,
  isDryRun = false,
): Promise<string> {
  const labels = { [KEPT_LABEL]: 'true' };
  const metadata = { name: keptNameOf(ingress), labels, annotations: { [HUB_ONLY_ANNOTATION]: 'true' } };
  const data = { annotations: JSON.stringify(added), service: serviceOf(ingress) ?? '' };
  const kept = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data };
  await findKept(api, ingress);
  await api.apply(kept, isDryRun);
  return idOf(kept);
}

/** Call before deleting `objects`. Returns the IDs of the ConfigMaps that it writes. Idempotent. */
export async function keepAnnotations(
  api: StackApi,
  objects: readonly KubeObject[],
  isDryRun = false,
): Promise<string[]> {
  const ids: string[] = [];
  for (const ingress of objects.filter(isIngress)) {
    const added = await readAdded(api, ingress);
    if (Object.keys(added).length > 0) ids.push(await keep(api, ingress, added, isDryRun));
  }
  return ids;
}

type PlannedStep = Pick<Step, 'action' | 'object'>;

const createsIngress = ({ action, object }: PlannedStep): boolean => action === 'create' && isIngress(object);

/** Whether `passOnAnnotations` gives a removed object's annotations to a new domain. */
export const hasSuccessor = (removed: KubeObject, steps: readonly PlannedStep[]): boolean =>
  steps.some((step) => createsIngress(step) && serviceOf(step.object) === serviceOf(removed));

/**
 * Call before carrying out `steps`. A new domain gets the annotations of the domains that its service loses at the same
 * time. Returns the IDs of the Ingresses that get some. Idempotent.
 */
export async function passOnAnnotations(
  api: StackApi,
  removed: readonly KubeObject[],
  steps: readonly PlannedStep[],
): Promise<string[]> {
  const ids: string[] = [];
  for (const { object: ingress } of steps.filter(createsIngress)) {
    const earlier = removed.filter((one) => isIngress(one) && serviceOf(one) === serviceOf(ingress));
    const added: Annotations = Object.assign({}, ...(await Promise.all(earlier.map((one) => readAdded(api, one)))));
    if (Object.keys(added).length === 0) continue;
    await addKeptAnnotations(api, ingress, added);
    ids.push(idOf(ingress));
  }
  return ids;
}

/** Makes `applyWithKeptAnnotations` give these annotations to the Ingress. Idempotent. */
export async function addKeptAnnotations(api: StackApi, ingress: Manifest, added: Annotations): Promise<void> {
  const own = await findKept(api, ingress);
  await keep(api, ingress, { ...(own && readKept(own)), ...added });
}

export interface KeptDomain {
  /** The name of its Ingress. */
  readonly name: string;
  readonly service: string | undefined;
  readonly annotations: Annotations;
}

export async function listKeptDomains(api: StackApi): Promise<KeptDomain[]> {
  const { items } = await api.list('ConfigMap', { labelSelector: KEPT_LABEL });
  return items.map((kept) => ({
    name: kept.metadata.name.slice(KEPT_PREFIX.length),
    annotations: readKept(kept),
    service: kept['data'].service,
  }));
}

function readKept(kept: KubeObject): Annotations {
  try {
    const annotations: unknown = JSON.parse(kept['data'].annotations);
    if (isJsonObject(annotations)) return annotations as Annotations;
  } catch {
    // Reported below.
  }
  throw new Error(
    `cannot restore the annotations of a domain, because ConfigMap ${kept.metadata.name} is damaged: correct it, or delete it to serve the domain without them`,
  );
}

/** Applies any object. An Ingress has its kept annotations from its first write on. Idempotent. */
export async function applyWithKeptAnnotations(api: StackApi, object: Manifest): Promise<KubeObject> {
  const kept = isIngress(object) ? await findKept(api, object) : undefined;
  if (!kept) return api.apply(object);
  const { apiVersion, kind, metadata } = object;
  const live = await api.find('Ingress', metadata.name);
  // After an interruption, the Ingress may have newer values. Those that it had for another service are older.
  const isMoving = live !== undefined && serviceOf(live) !== serviceOf(object);
  const annotations = isMoving ? { ...addedTo(live), ...readKept(kept) } : { ...readKept(kept), ...addedTo(live) };
  await api.apply({ ...object, metadata: { ...metadata, annotations: { ...annotations, ...metadata.annotations } } });
  await api.apply(
    { apiVersion, kind, metadata: { name: metadata.name, labels: {}, annotations } },
    false,
    KEPT_MANAGER,
  );
  const applied = await api.apply(object);
  await api.delete({ ...kept, kind: 'ConfigMap' });
  return applied;
}
