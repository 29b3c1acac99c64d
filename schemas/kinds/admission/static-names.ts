/** The names of webhook configurations, policies and bindings that come from files instead of the API. */
import type { FieldError } from '../../errors.js';
import { invalid } from '../../meta/field-errors.js';
import type { HasMetadata } from '../input.js';

export const STATIC_SUFFIX = '.static.k8s.io';

/** Denials and audit events name their source, so the API must not create an object that looks like a file's. */
export const rejectStaticName = ({ metadata: { name } }: HasMetadata): FieldError[] =>
  name?.endsWith(STATIC_SUFFIX)
    ? [
        invalid(
          'metadata.name',
          name,
          `names ending with "${STATIC_SUFFIX}" are reserved for static manifest-based configurations and cannot be managed via the API`,
        ),
      ]
    : [];
