/**
 * Many charts leave a Secret, such as a webhook's certificate, to a hook Job or an operator. Simulated containers
 * create nothing, so the pods of Helm releases start without their Secrets. Pure.
 */
import type { Container, Pod } from '../../schemas/meta/object.js';
import { SIMULATED_PREFIX } from './simulated-container.js';

/** The annotation `simulated.troupe.dev/missing-secrets` (`ignore` or `wait`) overrides this for any pod. */
export function ignoresMissingSecrets({ metadata }: Pod): boolean {
  const choice = metadata.annotations?.[`${SIMULATED_PREFIX}missing-secrets`];
  if (choice !== undefined) return choice === 'ignore';
  return (
    metadata.labels?.['app.kubernetes.io/managed-by'] === 'Helm' || metadata.labels?.['helm.sh/chart'] !== undefined
  );
}

/** The container, with its variables from Secrets made optional if its pod ignores missing Secrets. */
export function withSimulatedSecrets(pod: Pod, container: Container): Container {
  if (!ignoresMissingSecrets(pod)) return container;
  const env = container.env?.map((variable) => {
    const ref = variable.valueFrom?.secretKeyRef;
    return ref ? { ...variable, valueFrom: { secretKeyRef: { ...ref, optional: true } } } : variable;
  });
  const envFrom = container.envFrom?.map((source) =>
    source.secretRef ? { ...source, secretRef: { ...source.secretRef, optional: true } } : source,
  );
  return { ...container, ...(env && { env }), ...(envFrom && { envFrom }) };
}
