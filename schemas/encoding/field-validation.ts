/** Kubernetes' field validation: the handling of unknown and duplicate fields. */
import { droppedFieldWarnings } from '../kinds/pod/pod-unsupported-fields.js';
import type { FieldValidation } from '../messages/resource.js';
import type { NormalizedObject } from '../openapi/structural.js';
import { cannotBeHandled } from './body-errors.js';
import type { BodyType } from './body-type.js';
import type { BodyFormat } from './media-types.js';

export interface Decoded {
  /**
   * Without unknown fields and in canonical form, with apiVersion and kind if its type has them. Neither defaulted nor
   * validated.
   */
  object: any;
  /**
   * Messages for Warning headers, such as `unknown field "spec.foo"`. Unknown fields are listed only in `Warn` mode.
   */
  warnings: readonly string[];
}

const none: string[] = [];

export const unknownFields = (unknown: readonly string[]): string[] =>
  unknown.length ? unknown.map((path) => `unknown field ${JSON.stringify(path)}`) : none;

/** Lists a body's unknown and duplicate fields, in Kubernetes' order. */
export function listFieldProblems(
  duplicates: readonly string[],
  unknown: readonly string[],
  format: BodyFormat,
  type: BodyType,
): string[] {
  // Kubernetes' decoder for custom resources does not know which fields are unknown.
  return type.custom
    ? [...format.describeDuplicates(duplicates, none), ...unknownFields(unknown)]
    : [...unknownFields(unknown), ...format.describeDuplicates(duplicates, unknown)];
}

/** Turns problems into warnings according to `mode`. In `Strict` mode, throws BadRequestError instead. */
export function applyFieldValidation(
  normalized: Pick<NormalizedObject, 'object' | 'dropped'>,
  type: BodyType,
  mode: FieldValidation,
  problems: readonly string[],
): Decoded {
  const object = normalized.object as Decoded['object'];
  const dropped = droppedFieldWarnings(object);
  if (normalized.dropped) dropped.push(...normalized.dropped);
  if (mode === 'Ignore' || problems.length === 0) return { object, warnings: dropped };
  if (mode === 'Warn') return { object, warnings: [...problems, ...dropped] };
  throw cannotBeHandled(object, type, `strict decoding error: ${problems.join(', ')}`);
}
