/** Earlier releases did not set the health check label, so their containers may have any text in it from the image. */
import type { Container } from '../../../../schemas/meta/object.js';

/** Returns undefined unless an agent wrote the label. */
export function readHealthcheckLabel(text: string): Container['readinessProbe'] {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
