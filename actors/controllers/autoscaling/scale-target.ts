/** Reads and resizes an autoscaler's target: any kind with a scale subresource, including custom resources. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import { NotFoundError } from '../../../schemas/errors.js';
import { scaleOfKind } from '../../../schemas/kinds/custom-scale.js';
import { type HorizontalPodAutoscaler, type KubeObject, keyOf, keyOfObject } from '../../../schemas/meta/object.js';

export interface ScaleTarget {
  readonly type: string;
  readonly scale: KubeObject;
  /** `spec.replicas` of the scale. */
  readonly replicas: number;
  /** `status.replicas` of the scale. */
  readonly present: number;
  /** The pod selector as text, or '' if there is none. */
  readonly selector: string;
}

/** Reads the target's scale with a fenced read. Throws an Error with the reason if that fails. */
export async function targetOf(
  { metadata, spec }: HorizontalPodAutoscaler,
  kinds: KindCatalog,
  client: ResourceClient,
): Promise<ScaleTarget> {
  const { apiVersion = '', kind: name, name: object } = spec?.scaleTargetRef ?? { kind: '', name: '' };
  const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
  const kind = kinds.byGroupAndKind(group, name);
  if (!kind) throw new Error(`no matches for kind ${JSON.stringify(name)} in group ${JSON.stringify(group)}`);
  if (!kind.subresources.some((subresource) => subresource.name === 'scale'))
    throw new Error('the server could not find the requested resource');
  const stored = await client.read(kind.type, keyOf(metadata.namespace, object));
  if (!stored) throw new NotFoundError({ group, resource: kind.plural, name: object });
  const scale = scaleOfKind(stored.object, kind);
  const { spec: wanted, status } = scale as {
    spec?: { replicas?: number };
    status?: { replicas?: number; selector?: string };
  };
  return {
    type: kind.type,
    scale,
    replicas: wanted?.replicas ?? 0,
    present: status?.replicas ?? 0,
    selector: status?.selector ?? '',
  };
}

/** Sets the replica count, provided that the target is unchanged since it was read. Throws StatusError. */
export async function resize({ type, scale }: ScaleTarget, replicas: number, client: ResourceClient): Promise<void> {
  const { uid, resourceVersion } = scale.metadata;
  const preconditions = { uid, resourceVersion };
  const patch = { spec: { replicas } };
  await client.patch(type, keyOfObject(scale), { patchType: 'merge', patch, target: 'scale', preconditions });
}
