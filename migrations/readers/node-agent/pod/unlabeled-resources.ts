/** Earlier releases created containers without the label that holds their resources. */
import type { Container } from '../../../../schemas/meta/object.js';

type Resources = NonNullable<Container['resources']>;

/** Without the label, the result is what the pod's status reports. That is not certain, and must be applied again. */
export function readContainerResources(
  label: string | undefined,
  reported: () => Resources,
): { readonly actual: Resources; readonly isCertain: boolean } {
  if (label === undefined) return { actual: reported(), isCertain: false };
  return { actual: JSON.parse(label) as Resources, isCertain: true };
}
