/** networking.k8s.io/v1 IngressClass. */
import type { IIngressClass } from '../../api/networking-v1.js';
import type { FieldError } from '../../errors.js';
import {
  forbidden,
  IMMUTABLE,
  invalid,
  notSupported,
  pushInvalid,
  required,
  tooLong,
} from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Label, dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import { checkTypedReference } from '../reference-rules.js';
import { isDefaultIngressClass } from './default-ingress-class.js';

type IngressClass = Omit<IIngressClass, 'metadata'> & KubeObject;
type Parameters = NonNullable<NonNullable<IIngressClass['spec']>['parameters']>;

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
const SCOPES = ['Cluster', 'Namespace'];
const CONTROLLER_BYTES_MAX = 250;
const PATH_CHARACTERS = String.raw`[A-Za-z0-9/\-._~%!$&'()*+,;=:]+`;
const pathText = new RegExp(`^${PATH_CHARACTERS}$`);

/** The name must be a domain-prefixed path such as `acme.io/foo`. */
function checkController(errors: FieldError[], controller: string): void {
  const path = 'spec.controller';
  if (controller.length > CONTROLLER_BYTES_MAX) errors.push(tooLong(path, '', CONTROLLER_BYTES_MAX));
  if (controller === '') {
    errors.push(required(path));
    return;
  }
  const slash = controller.indexOf('/');
  const [host, rest] = [controller.slice(0, Math.max(0, slash)), controller.slice(slash + 1)];
  if (host === '' || rest === '') {
    errors.push(invalid(path, controller, 'must be a domain-prefixed path (such as "acme.io/foo")'));
    return;
  }
  pushInvalid(errors, path, host, dns1123Subdomain(host));
  if (pathText.test(rest)) return;
  errors.push(invalid(path, rest, `Invalid path (regex used for validation is '${PATH_CHARACTERS}')`));
}

function checkParameters(errors: FieldError[], parameters: Parameters): void {
  const path = 'spec.parameters';
  checkTypedReference(errors, path, parameters);
  const { scope, namespace } = parameters;
  if (scope === undefined) errors.push(required(`${path}.scope`));
  else if (!SCOPES.includes(scope)) errors.push(notSupported(`${path}.scope`, scope, SCOPES));
  else if (scope === 'Cluster') {
    if (namespace !== undefined) {
      errors.push(forbidden(`${path}.namespace`, "`parameters.scope` is set to 'Cluster'"));
    }
  } else if (namespace === undefined) {
    errors.push(required(`${path}.namespace`, "`parameters.scope` is set to 'Namespace'"));
  } else {
    pushInvalid(errors, `${path}.namespace`, namespace, dns1123Label(namespace));
  }
}

function validate({ metadata, spec = {} }: IngressClass): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  checkController(errors, spec.controller ?? '');
  if (spec.parameters) checkParameters(errors, spec.parameters);
  return errors;
}

function parametersText({ spec }: IngressClass): string {
  const { apiGroup, kind, name } = spec?.parameters ?? {};
  if (kind === undefined) return '<none>';
  return `${apiGroup === undefined ? kind : `${kind}.${apiGroup}`}/${name}`;
}

export const ingressClass = defineKind<IngressClass>({
  group: 'networking.k8s.io',
  version: 'v1',
  kind: 'IngressClass',
  plural: 'ingressclasses',
  namespaced: false,
  schema: 'io.k8s.api.networking.v1.IngressClass',
  hasGeneration: true,
  applyDefaults({ spec }: IngressClass) {
    if (spec?.parameters) spec.parameters.scope ??= 'Cluster';
  },
  validate,
  validateUpdate(next: IngressClass, previous: IngressClass) {
    const controller = next.spec?.controller ?? '';
    return controller === previous.spec?.controller ? [] : [invalid('spec.controller', controller, IMMUTABLE)];
  },
  columns: [
    NAME_COLUMN,
    column('Controller', 'The controller that handles Ingresses of this class.'),
    column('Parameters', 'The object that holds additional configuration for the class.'),
    AGE_COLUMN,
  ],
  cells: (object: IngressClass, nowMs) => [
    `${object.metadata.name}${isDefaultIngressClass(object) ? ' (default)' : ''}`,
    object.spec?.controller ?? '',
    parametersText(object),
    ageCell(object, nowMs),
  ],
});
