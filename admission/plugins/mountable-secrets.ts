/**
 * Enforces `kubernetes.io/enforce-mountable-secrets`: pods of such a service account may use only the Secrets that it
 * lists.
 */
import type { Container, Pod, ServiceAccount } from '../../schemas/meta/object.js';

const HELD = 'kubernetes.io/enforce-mountable-secrets';
/** The values that Go's ParseBool reads as true. */
const TRUE = /^(1|t|T|TRUE|true|True)$/;

export const enforcesMountableSecrets = ({ metadata }: ServiceAccount): boolean =>
  TRUE.test(metadata.annotations?.[HELD] ?? '');

/** Returns Kubernetes' denial message, or undefined if the pod may use all Secrets that it references. */
export function checkPodSecrets({ spec }: Pod, account: ServiceAccount): string | undefined {
  const listed = new Set((account.secrets ?? []).map(({ name }) => name));
  const { name } = account.metadata;
  for (const { secret } of spec.volumes ?? [])
    if (secret && !listed.has(secret.secretName))
      return `volume with secret.secretName="${secret.secretName}" is ${unlistedMessage(name)}`;
  const reason =
    checkContainerSecrets(spec.initContainers, 'init container', listed, name) ??
    checkContainerSecrets(spec.containers, 'container', listed, name);
  if (reason !== undefined) return reason;
  const pulling = new Set((account.imagePullSecrets ?? []).map((secret) => secret.name));
  const other = (spec.imagePullSecrets ?? []).findIndex((secret) => !pulling.has(secret.name));
  if (other < 0) return undefined;
  const { name: secret = '' } = spec.imagePullSecrets![other]!;
  return `imagePullSecrets[${other}].name="${secret}" is not allowed because service account ${name} does not reference that imagePullSecret`;
}

export const checkEphemeralContainerSecrets = (
  { spec }: Pod,
  { metadata, secrets = [] }: ServiceAccount,
): string | undefined =>
  checkContainerSecrets(
    spec.ephemeralContainers as readonly Container[] | undefined,
    'ephemeral container',
    new Set(secrets.map(({ name }) => name)),
    metadata.name,
  );

const unlistedMessage = (account: string) =>
  `not allowed because service account ${account} does not reference that secret`;

function checkContainerSecrets(
  containers: readonly Container[] = [],
  what: string,
  listed: ReadonlySet<string | undefined>,
  account: string,
): string | undefined {
  for (const { name: container, env = [], envFrom = [] } of containers) {
    for (const { name, valueFrom } of env) {
      const secret = valueFrom?.secretKeyRef;
      if (secret && !listed.has(secret.name))
        return `${what} ${container} with envVar ${name} referencing secret.secretName="${secret.name ?? ''}" is ${unlistedMessage(account)}`;
    }
    for (const { secretRef } of envFrom)
      if (secretRef && !listed.has(secretRef.name))
        return `${what} ${container} with envFrom referencing secret.secretName="${secretRef.name ?? ''}" is ${unlistedMessage(account)}`;
  }
  return undefined;
}
