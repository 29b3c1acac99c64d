/**
 * A CRD in one of Kubernetes' own API groups needs the approval annotation, which may also state that it is unapproved.
 */
import type { FieldError } from '../errors.js';
import { requestUriError } from '../go/url.js';
import { invalid, required } from '../meta/field-errors.js';
import type { CustomResourceDefinition } from './definition.js';

const ANNOTATION = 'api-approved.kubernetes.io';
const SEE = 'see https://github.com/kubernetes/enhancements/pull/1111';
const FIELD = `metadata.annotations[${ANNOTATION}]`;

type Approval = 'missing' | 'approved' | 'bypassed' | 'invalid';

function approvalOf({ metadata }: CustomResourceDefinition): Approval {
  const text = metadata.annotations?.[ANNOTATION] ?? '';
  if (text === '') return 'missing';
  if (text.startsWith('unapproved')) return 'bypassed';
  return requestUriError(text) === undefined && /^[^:/]+:\/\/[^/]/.test(text) ? 'approved' : 'invalid';
}

/** An update is accepted if the approval state is unchanged. */
export function approvalErrors(
  definition: CustomResourceDefinition,
  previous?: CustomResourceDefinition,
): FieldError[] {
  if (!/(^|\.)(k8s|kubernetes)\.io$/.test(definition.spec.group ?? '')) return [];
  const approval = approvalOf(definition);
  if (previous && approvalOf(previous) === approval) return [];
  const what = `protected groups must have approval annotation "${ANNOTATION}"`;
  if (approval === 'missing') return [required(FIELD, `${what}, ${SEE}`)];
  if (approval !== 'invalid') return [];
  const reason = `${what} with either a URL or a reason starting with "unapproved", ${SEE}`;
  return [invalid(FIELD, definition.metadata.annotations?.[ANNOTATION], reason)];
}
