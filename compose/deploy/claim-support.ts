/** Finds whether a namespace can have claims that the file does not ask for. Without them, the nodes keep the data. */
import { ignoring } from '../../client/server-error.js';
import { isFederated, isForSites } from '../../schemas/federation/federated-namespace.js';
import { builtInStorageClass } from '../../schemas/kinds/storage/directory-volumes.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { valueOf } from '../../schemas/meta/quantity.js';
import { DEFAULT_SIZE } from '../../schemas/stacks/default-size.js';
import { claimSpecOf } from '../convert/claim-spec.js';
import { CLAIM, type StackApi } from './stack-api.js';

export interface ClaimSupport {
  /** Claims of the default class. */
  readonly canCreate: boolean;
  /** Claims of the built-in class, which take over a pod's directory. */
  readonly canMove: boolean;
}

const NONE: ClaimSupport = { canCreate: false, canMove: false };

/** Its workloads are copied to sites or members, which cannot share a claim. */
export const isDistributed = (namespace: KubeObject | undefined): boolean =>
  isFederated(namespace?.metadata) || isForSites(namespace?.metadata);

/** `count` is the number of claims that would be created. Writes nothing. */
export async function findClaimSupport(
  api: StackApi,
  namespace: KubeObject | undefined,
  count: number,
): Promise<ClaimSupport> {
  if (isDistributed(namespace)) return NONE;
  const probe = {
    apiVersion: 'v1',
    kind: CLAIM,
    metadata: { name: 'probe', labels: {} },
    spec: claimSpecOf(undefined),
  };
  const claim = await api.tryCreate(probe).catch(ignoring(400, 403, 422));
  if (!claim) return NONE;
  const className: string | undefined = claim['spec'].storageClassName;
  const quotas = await api.list('ResourceQuota').catch(ignoring(403));
  if (quotas?.items.some((quota) => !hasRoom(quota, className, count))) return NONE;
  const { name } = builtInStorageClass(false).metadata;
  const canMove = className === name || (await api.in(undefined).find('StorageClass', name).catch(ignoring(403)));
  return { canCreate: Boolean(className), canMove: Boolean(canMove) };
}

function hasRoom({ spec, status }: KubeObject, className: string | undefined, count: number): boolean {
  const needs = Object.entries({ persistentvolumeclaims: count, 'requests.storage': count * valueOf(DEFAULT_SIZE) });
  const fits = (key: string, amount: number) =>
    spec?.hard?.[key] === undefined || valueOf(status?.used?.[key] ?? 0) + amount <= valueOf(spec.hard[key]);
  const prefixes = ['', 'count/', `${className}.storageclass.storage.k8s.io/`];
  return prefixes.every((prefix) => needs.every(([key, amount]) => fits(prefix + key, amount)));
}
