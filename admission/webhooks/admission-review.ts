/** Builds the AdmissionReview for a webhook. admission.k8s.io/v1 and v1beta1 have the same fields. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { requestVariable } from '../matching/request-variable.js';
import type { AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import { schemaOf } from '../matching/write-names.js';
import { withZeroValues } from '../../schemas/openapi/zero-values.js';

const REVIEW_VERSIONS: readonly string[] = ['v1', 'v1beta1'];

/** Returns the first supported version in the webhook's list. Every stored webhook has one. */
export const reviewVersionOf = (versions: readonly string[]): string | undefined =>
  versions.find((version) => REVIEW_VERSIONS.includes(version));

/** The objects in `request` must already be in `version`, which the webhook's rules matched. */
export function reviewOf(request: AdmissionRequest, version: KindDefinition, uid: string, reviewVersion: string) {
  const schema = schemaOf(version, request.subresource);
  const [object, oldObject] = [request.object, request.oldObject].map((one) => withZeroValues(one ?? null, schema));
  return {
    kind: 'AdmissionReview',
    apiVersion: `admission.k8s.io/${reviewVersion}`,
    request: { uid, options: null, ...requestVariable(request, version), object, oldObject },
  };
}
