/** Builds the CEL variables of a write for policies and webhook conditions. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import { requestVariable } from './request-variable.js';
import { convertToVersion } from './convert-to-version.js';
import type { AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import { authorizerFor } from './cel-authorizer.js';
import type { AdmissionAuthorizer } from '../permissions/process-authorizer.js';
import { nameAndNamespaceOf, schemaOf } from './write-names.js';
import type { CelVariables } from './evaluation.js';
import { withZeroValues } from '../../schemas/openapi/zero-values.js';

export interface CelVariableDependencies {
  readonly lookup: ObjectLookup;
  readonly authorizer: AdmissionAuthorizer;
}

/**
 * Converts the objects to `version`. Expressions that use the result must be evaluated inside `evaluateWithAuthorizer`.
 */
export async function buildCelVariables(
  request: AdmissionRequest,
  version: KindDefinition,
  { lookup, authorizer }: CelVariableDependencies,
): Promise<CelVariables> {
  const { definition, object, oldObject } = request;
  const { namespace } = definition.namespaced ? nameAndNamespaceOf(request) : {};
  const found = namespace ? await lookup.find('namespaces', namespace) : undefined;
  const schema = schemaOf(version, request.subresource);
  return {
    object: object && withZeroValues(convertToVersion(version, object, request), schema),
    oldObject: oldObject && withZeroValues(convertToVersion(version, oldObject, request), schema),
    namespaceObject: found && namespaceVariable(found.object),
    request: requestVariable(request, version),
    authorizer: authorizerFor(request, authorizer),
  };
}

function namespaceVariable({ metadata, spec, status }: KubeObject): unknown {
  const {
    ownerReferences: _,
    managedFields: __,
    ...shown
  } = metadata as KubeObject['metadata'] & {
    managedFields?: unknown;
  };
  return { metadata: shown, spec, status };
}
