/** Earlier releases created containers without the label that holds their resources, and without pod-level limits. */
import type { Container, Pod } from '../../../../schemas/meta/object.js';

type Resources = NonNullable<Container['resources']>;

/**
 * Returns the resources that a container has. `label` is absent on such a container. The result is then what the pod's
 * status reports, which is not certain and must be applied again.
 */
export function readContainerResources(
  { status }: Pod,
  { name, resources = {} }: Container,
  label: string | undefined,
): { readonly actual: Resources; readonly isCertain: boolean } {
  if (label !== undefined) return { actual: JSON.parse(label) as Resources, isCertain: true };
  const statuses = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
  return { actual: statuses.find((candidate) => candidate.name === name)?.resources ?? resources, isCertain: false };
}
