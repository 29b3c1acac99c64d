/** The annotation with which a CRD names the pod template of its objects, so that a federation can divide them. */
import type { FieldError } from '../errors.js';
import { invalid } from '../meta/field-errors.js';
import type { CustomResourceDefinition } from './definition.js';

const ANNOTATION = 'troupe.dev/pod-template-path';

export const podTemplatePathOf = ({ metadata }: CustomResourceDefinition): string | undefined =>
  metadata.annotations?.[ANNOTATION];

export function podTemplatePathErrors(definition: CustomResourceDefinition): FieldError[] {
  const [path, { scope, versions }] = [podTemplatePathOf(definition), definition.spec];
  if (path === undefined) return [];
  const refuse = (reason: string) => [invalid(`metadata.annotations[${ANNOTATION}]`, path, reason)];
  if (!/^\.spec(\.[\w-]+)*$/.test(path)) return refuse('must be a simple path such as .spec.template');
  const isScalable = scope === 'Namespaced' && versions?.find(({ storage }) => storage)?.subresources?.scale;
  return isScalable ? [] : refuse('requires a namespaced kind whose storage version has the scale subresource');
}
