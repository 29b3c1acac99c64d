/**
 * Users protect a domain by annotating its Ingress. A ConfigMap keeps these annotations while the Ingress is deleted,
 * so that the domain never returns without them. It lacks the stack's labels, so no command prunes or removes it.
 */
import { CLUSTER_ISSUER } from '../../schemas/domains/issuance.js';
import { HUB_ONLY_ANNOTATION } from '../../schemas/federation/federated-namespace.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { STATE_PREFIX } from '../../schemas/meta/state-annotations.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import type { Manifest } from '../convert/conversion.js';
import type { StackApi } from './stack-api.js';
import { idOf } from './stack-objects.js';

type Annotations = Readonly<Record<string, string>>;

/** Owns the restored annotations, so that later deployments leave them alone. */
const KEPT_MANAGER = 'troupe-kept-annotations';
const GENERATED_PREFIXES = ['stack.troupe.dev/', 'kubectl.kubernetes.io/', STATE_PREFIX];

const keptNameOf = ({ metadata }: Manifest | KubeObject): string => `kept.${metadata.name}`;

const isGenerated = (key: string): boolean =>
  key === CLUSTER_ISSUER || GENERATED_PREFIXES.some((prefix) => key.startsWith(prefix));

const addedTo = (ingress: KubeObject | undefined): Annotations =>
  Object.fromEntries(Object.entries(ingress?.metadata.annotations ?? {}).filter(([key]) => !isGenerated(key)));

/** Call before deleting `objects`. Returns the IDs of the ConfigMaps that it writes. Idempotent. */
export async function keepAnnotations(
  api: StackApi,
  objects: readonly KubeObject[],
  isDryRun = false,
): Promise<string[]> {
  const ids: string[] = [];
  for (const ingress of objects.filter(({ kind }) => kind === 'Ingress')) {
    const added = addedTo((await api.find('Ingress', ingress.metadata.name)) ?? ingress);
    if (Object.keys(added).length === 0) continue;
    const metadata = { name: keptNameOf(ingress), labels: {}, annotations: { [HUB_ONLY_ANNOTATION]: 'true' } };
    const kept = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { annotations: JSON.stringify(added) } };
    await api.apply(kept, isDryRun);
    ids.push(idOf(kept));
  }
  return ids;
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
  const kept = object.kind === 'Ingress' ? await api.find('ConfigMap', keptNameOf(object)) : undefined;
  if (!kept) return api.apply(object);
  const { apiVersion, kind, metadata } = object;
  // After an interruption, the Ingress may exist and have newer values.
  const annotations = { ...readKept(kept), ...addedTo(await api.find('Ingress', metadata.name)) };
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
