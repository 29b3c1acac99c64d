/**
 * ServiceAccount: gives a pod a service account, mounts its token in each container and adds its image pull secrets.
 */
import { admission as limits } from '../../schemas/limits.js';
import { serviceAccount } from '../../schemas/kinds/access/service-account.js';
import { DEFAULT_SERVICE_ACCOUNT } from '../../schemas/kinds/core/bootstrap-objects.js';
import {
  type Container,
  keyOf,
  type KubeObject,
  type Pod,
  type PodSpec,
  type ServiceAccount,
  type Volume,
} from '../../schemas/meta/object.js';
import { MIRROR } from '../../schemas/kinds/pod/pod-annotations.js';
import { podReferences } from '../../schemas/kinds/pod/pod-references.js';
import type { Clock } from '../../runtime/process/clock.js';
import { nameSuffix, type Random } from '../../runtime/process/random.js';
import { type ObjectLookup, andThen } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { completePod, forbidPod, isNewPod } from './completed-pod.js';
import { enforcesMountableSecrets, checkEphemeralContainerSecrets, checkPodSecrets } from './mountable-secrets.js';
import { retainedFrom, retainedNameOf } from '../../schemas/federation/retained-objects.js';

const TOKEN_DIRECTORY = '/var/run/secrets/kubernetes.io/serviceaccount';
const TOKEN_VOLUME_PREFIX = 'kube-api-access-';
/** One hour plus seven seconds. The odd value marks automatically mounted tokens. */
const TOKEN_SECONDS = 3607;

const isMirror = ({ metadata }: KubeObject): boolean => metadata.annotations?.[MIRROR] !== undefined;

export const serviceAccountPlugin = (known: ObjectLookup, clock: Clock, random: Random): AdmissionPlugin => ({
  name: 'ServiceAccount',
  handles: (write) =>
    isNewPod(write) ||
    (write.definition.type === 'pods' && write.operation === 'UPDATE' && write.subresource === 'ephemeralcontainers'),
  change({ object, operation }) {
    if (!object) return undefined;
    if (operation === 'UPDATE')
      return andThen(accountOf(object, known, clock), (account) => {
        checkDebugging(object as Pod, account?.object as ServiceAccount | undefined);
        return undefined;
      });
    return andThen(isMirror(object) ? undefined : accountOf(object, known, clock), (account) =>
      completePod(object, (pod) =>
        applyServiceAccount(pod, account?.object as ServiceAccount | undefined, nameSuffix(random)),
      ),
    );
  },
});

/**
 * Waits briefly for the default account: it is created just after its namespace, and clients often create a pod at
 * once. A deleted account counts while it is retained for the sites that a rollout has not reached.
 */
function accountOf(pod: KubeObject, known: ObjectLookup, clock: Clock): ReturnType<ObjectLookup['find']> {
  const name: string = pod['spec']?.serviceAccountName || DEFAULT_SERVICE_ACCOUNT;
  const key = keyOf(pod.metadata.namespace, name);
  if (name === DEFAULT_SERVICE_ACCOUNT)
    return known.findOrWait(serviceAccount.type, key, clock, limits.defaultAccountMs);
  const found = known.find(serviceAccount.type, key);
  if (!(found instanceof Promise)) return found;
  return found.then(async (account) => {
    if (account) return account;
    const retained = await known.find(serviceAccount.type, keyOf(pod.metadata.namespace, retainedNameOf(name)));
    return retainedFrom(retained?.object) && retained;
  });
}

/**
 * `account` is the one that the pod names, or `default`. `suffix` makes the token volume's name unique. Idempotent.
 * Throws ForbiddenError.
 */
export function applyServiceAccount(pod: Pod, account: ServiceAccount | undefined, suffix: string): void {
  const { spec, metadata } = pod;
  if (isMirror(pod)) {
    const problem = findMirrorPodProblem(pod);
    if (problem !== undefined) forbidPod(pod, `a mirror pod may not ${problem}`);
    return;
  }
  spec.serviceAccountName ||= spec.serviceAccount || DEFAULT_SERVICE_ACCOUNT;
  spec.serviceAccount = spec.serviceAccountName;
  const name = spec.serviceAccountName;
  if (!account) forbidPod(pod, missingAccountMessage(`${metadata.namespace}`, name));
  const mounts = spec.automountServiceAccountToken ?? account.automountServiceAccountToken ?? true;
  if (mounts) mountToken(spec, suffix);
  const secrets = account.imagePullSecrets;
  if (!spec.imagePullSecrets?.length && secrets?.length) spec.imagePullSecrets = [...secrets];
  const reason = enforcesMountableSecrets(account) ? checkPodSecrets(pod, account) : undefined;
  if (reason !== undefined) forbidPod(pod, reason);
}

const missingAccountMessage = (namespace: string, name: string) =>
  `error looking up service account ${namespace}/${name}: serviceaccount ${JSON.stringify(name)} not found`;

/** A node creates mirror pods, and must not gain access to secrets or tokens through them. */
function findMirrorPodProblem(pod: Pod): string | undefined {
  if (pod.spec.serviceAccountName) return 'reference service accounts';
  if (podReferences(pod).some((key) => key.startsWith('Secret/'))) return 'reference secrets';
  const hasToken = pod.spec.volumes?.some(({ projected }) =>
    projected?.sources?.some(({ serviceAccountToken }) => serviceAccountToken),
  );
  return hasToken ? 'use ServiceAccountToken volume projections' : undefined;
}

/** Throws ForbiddenError if an ephemeral container references a Secret that the pod's account may not use. */
function checkDebugging(pod: Pod, account: ServiceAccount | undefined): void {
  const { serviceAccountName: name } = pod.spec;
  if (!name) forbidPod(pod, `no service account specified for pod ${pod.metadata.namespace}/${pod.metadata.name}`);
  if (!account) forbidPod(pod, missingAccountMessage(`${pod.metadata.namespace}`, name));
  const reason = enforcesMountableSecrets(account) ? checkEphemeralContainerSecrets(pod, account) : undefined;
  if (reason !== undefined) forbidPod(pod, reason);
}

function mountToken(spec: Partial<PodSpec>, suffix: string): void {
  const existing = spec.volumes?.find(({ name, projected }) => projected && name?.startsWith(TOKEN_VOLUME_PREFIX));
  const name = existing?.name ?? TOKEN_VOLUME_PREFIX + suffix;
  const { containers = [], initContainers } = spec;
  const isMissing = [...containers, ...(initContainers ?? [])].some(
    ({ volumeMounts }) => !volumeMounts?.some(({ mountPath }) => mountPath === TOKEN_DIRECTORY),
  );
  if (!isMissing) return;
  spec.containers = withTokenMount(containers, name);
  if (initContainers) spec.initContainers = withTokenMount(initContainers, name);
  if (!existing) spec.volumes = [...(spec.volumes ?? []), tokenVolume(name)];
}

/** Mounts the token in each container that has no other mount at its path. */
function withTokenMount(containers: readonly Container[], name: string): Container[] {
  return containers.map((container) => {
    const mounts = container.volumeMounts ?? [];
    if (mounts.some(({ mountPath }) => mountPath === TOKEN_DIRECTORY)) return container;
    return { ...container, volumeMounts: [...mounts, { name, readOnly: true, mountPath: TOKEN_DIRECTORY }] };
  });
}

function tokenVolume(name: string): Volume {
  const fieldRef = { apiVersion: 'v1', fieldPath: 'metadata.namespace' };
  return {
    name,
    projected: {
      sources: [
        { serviceAccountToken: { expirationSeconds: TOKEN_SECONDS, path: 'token' } },
        { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
        { downwardAPI: { items: [{ path: 'namespace', fieldRef }] } },
      ],
      defaultMode: 0o644,
    },
  };
}
