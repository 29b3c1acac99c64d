/** The flags of `deploy` that shape an extension's pods. A flag that is omitted keeps its value from the last deploy. */
import type { KubeObject } from '../../../schemas/meta/object.js';
import { compareQuantities, isQuantity } from '../../../schemas/meta/quantity.js';
import { SETTINGS_ANNOTATION } from '../../../sdk/manifests/names.js';
import { type PodSettings, REQUESTS } from '../../../sdk/manifests/workload-manifests.js';

const EXAMPLES = { memory: '512Mi', cpu: '500m' };

function settingsOf(deployment: KubeObject | undefined): PodSettings {
  try {
    return { ...JSON.parse(deployment?.metadata.annotations?.[SETTINGS_ANNOTATION] ?? '{}') };
  } catch {
    throw new Error(`the annotation ${SETTINGS_ANNOTATION} of the extension's Deployment is not JSON: remove it`);
  }
}

/** Throws a one-line Error for an invalid flag. An empty image selects the default again. */
export function resolveSettings(given: PodSettings, deployment?: KubeObject): PodSettings {
  const last = settingsOf(deployment);
  const { image = last.image, replicas = last.replicas, memory = last.memory, cpu = last.cpu } = given;
  for (const [flag, text] of [['memory', memory] as const, ['cpu', cpu] as const])
    if (text !== undefined && !(isQuantity(text) && compareQuantities(text, REQUESTS[flag]) >= 0))
      throw new Error(
        `--${flag} must be a quantity of at least ${REQUESTS[flag]}, such as ${EXAMPLES[flag]}, not ${JSON.stringify(text)}`,
      );
  if (/\s/.test(image ?? '')) throw new Error('--image must name an image');
  return { image: image || undefined, replicas, memory, cpu };
}
