/** Validates a CustomResourceDefinition on create and update. */
import type { FieldError } from '../errors.js';
import type { Errors } from '../kinds/pod/pod-field-rules.js';
import { type Path, SPEC, STATUS } from '../kinds/pod/pod-path.js';
import { conditionOf } from '../meta/conditions.js';
import { IMMUTABLE, invalid, notSupported, required } from '../meta/field-errors.js';
import { validateObjectMeta } from '../meta/metadata-validation.js';
import { dns1123Subdomain } from '../meta/names.js';
import { approvalErrors } from './api-approval.js';
import { caBundleOf, findCaBundleError } from './ca-bundle.js';
import { checkConversion } from './conversion-rules.js';
import type { CustomResourceDefinition, DefinitionVersion } from './definition.js';
import { checkNames, checkRequiredNames } from './name-rules.js';
import { podTemplatePathErrors } from './pod-template-path.js';
import { checkCommonParts, checkVersions } from './version-list-rules.js';

type Spec = CustomResourceDefinition['spec'];

const NAMES = SPEC.child('names');

export function validateNewDefinition(definition: CustomResourceDefinition): FieldError[] {
  const { metadata, spec } = definition;
  const wanted = `${spec.names.plural}.${spec.group}`;
  const nameRule = (name: string) => {
    const messages = dns1123Subdomain(name);
    return name === wanted ? messages : [...messages, 'must be spec.names.plural+"."+spec.group'];
  };
  const errors = validateObjectMeta(metadata, { namespaced: false, nameRule, anyFinalizer: true });
  checkSpec(errors, spec);
  checkStatus(errors, definition);
  return [...errors, ...approvalErrors(definition), ...podTemplatePathErrors(definition)];
}

/**
 * Objects are stored by group, plural, kind and scope, so these are immutable: the last two once the CRD is
 * established.
 */
export function validateDefinitionUpdate(
  next: CustomResourceDefinition,
  previous: CustomResourceDefinition,
): FieldError[] {
  const errors: Errors = [];
  const isEstablished = conditionOf(previous.status?.conditions, 'Established')?.status === 'True';
  checkSpec(errors, next.spec);
  // Until the CRD is established, a bad bundle only prevents that.
  if (isEstablished && findCaBundleError(caBundleOf(previous)) === undefined) checkCaBundle(errors, next);
  const check = (path: Path, after: string, before: string) => {
    if (after !== before) errors.push(invalid(path, after, IMMUTABLE));
  };
  if (isEstablished) {
    check(SPEC.child('scope'), next.spec.scope, previous.spec.scope);
    check(NAMES.child('kind'), next.spec.names.kind, previous.spec.names.kind);
  }
  check(SPEC.child('group'), next.spec.group, previous.spec.group);
  check(NAMES.child('plural'), next.spec.names.plural, previous.spec.names.plural);
  checkStatus(errors, next);
  return [...errors, ...approvalErrors(next, previous), ...podTemplatePathErrors(next)];
}

function checkSpec(errors: Errors, spec: Spec): void {
  checkGroup(errors, spec.group, SPEC.child('group'));
  checkScope(errors, spec.scope, SPEC.child('scope'));
  checkVersions(errors, spec);
  checkRequiredNames(errors, spec.names, NAMES);
  checkNames(errors, spec.names, NAMES);
  checkCommonParts(errors, spec);
  if (spec.conversion) checkConversion(errors, spec.conversion, SPEC.child('conversion'));
  if (spec.preserveUnknownFields) {
    const instead = 'set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead';
    errors.push(invalid(SPEC.child('preserveUnknownFields'), true, `cannot set to true, ${instead}`));
  }
}

function checkCaBundle(errors: Errors, definition: CustomResourceDefinition): void {
  const bundle = caBundleOf(definition);
  const problem = findCaBundleError(bundle);
  if (problem)
    errors.push(invalid(SPEC.child('conversion').child('webhookClientConfig').child('caBundle'), bundle, problem));
}

function checkStatus(errors: Errors, { spec, status }: CustomResourceDefinition): void {
  checkNames(errors, status?.acceptedNames ?? {}, STATUS.child('acceptedNames'));
  checkStoredVersions(errors, status?.storedVersions ?? [], spec.versions);
}

function checkGroup(errors: Errors, group: string, path: Path): void {
  if (!group) {
    errors.push(required(path));
    return;
  }
  const messages = dns1123Subdomain(group);
  if (messages.length > 0) errors.push(invalid(path, group, messages.join(',')));
  else if (!group.includes('.')) errors.push(invalid(path, group, 'should be a domain with at least one dot'));
}

function checkScope(errors: Errors, scope: string, path: Path): void {
  const scopes = ['Cluster', 'Namespaced'];
  if (!scope) errors.push(required(path));
  else if (!scopes.includes(scope)) errors.push(notSupported(path, scope, scopes));
}

function checkStoredVersions(errors: Errors, stored: readonly string[], versions: readonly DefinitionVersion[]): void {
  const path = STATUS.child('storedVersions');
  if (stored.length === 0) {
    errors.push(invalid(path, stored, 'must have at least one stored version'));
    return;
  }
  for (const { name, storage } of versions) {
    if (storage && !stored.includes(name)) errors.push(invalid(path, stored, `must have the storage version ${name}`));
  }
  stored.forEach((name, at) => {
    if (versions.some((version) => version.name === name)) return;
    const until = `must remain in spec.versions until a storage migration ensures no data remains persisted in ${name} and removes ${name} from status.storedVersions`;
    errors.push(
      invalid(
        path.index(at),
        name,
        `missing from spec.versions; ${name} was previously a storage version, and ${until}`,
      ),
    );
  });
}
