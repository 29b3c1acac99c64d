/** apiregistration.k8s.io/v1 APIService: registers the server for an API group and version. */
import type { IAPIServiceSpec, IAPIServiceStatus } from '../../api/apiregistration-v1.js';
import type { FieldError } from '../../errors.js';
import { conditionOf } from '../../meta/conditions.js';
import { invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1035Label, dns1123Subdomain, pathSegment, portNumber } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { formatTime } from '../../meta/time.js';
import { decodedBytes } from '../core/base64-size.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import type { RuleContext } from '../kind.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { SPEC } from '../pod/pod-path.js';

type ApiService = KubeObject & { spec?: IAPIServiceSpec; status?: IAPIServiceStatus };

const STATUSES: readonly string[] = ['True', 'False', 'Unknown'];
const GROUP_PRIORITY_MAX = 20_000;
const VERSION_PRIORITY_MAX = 1_000;

/** APIs that Troupe serves itself are always available. */
const localCondition = (nowMs: number) => ({
  type: 'Available',
  status: 'True',
  lastTransitionTime: formatTime(nowMs),
  reason: 'Local',
  message: 'Local APIServices are always available',
});

function nameRule({ group = '', version = '' }: Partial<IAPIServiceSpec>) {
  const wanted = `${version}.${group}`;
  return (name: string) => {
    const messages = pathSegment(name);
    if (messages.length > 0 || name === wanted) return messages;
    return [`must be \`spec.version+"."+spec.group\`: ${JSON.stringify(wanted)}`];
  };
}

function checkGroupVersion(errors: Errors, { group = '', version = '' }: Partial<IAPIServiceSpec>): void {
  const path = SPEC.child('group');
  if (group) pushInvalid(errors, path, group, dns1123Subdomain(group));
  else if (version !== 'v1') {
    errors.push(required(path, 'only v1 may have an empty group and it better be legacy kube'));
  }
  pushInvalid(errors, SPEC.child('version'), version, dns1035Label(version));
}

function checkPriority(errors: Errors, name: string, value: number, max: number): void {
  if (value <= 0 || value > max) {
    errors.push(invalid(SPEC.child(name), value, `must be positive and less than ${max}`));
  }
}

function checkLocal(errors: Errors, { caBundle = '', insecureSkipTLSVerify }: Partial<IAPIServiceSpec>): void {
  if (caBundle) {
    const size = `${decodedBytes(caBundle)} bytes`;
    errors.push(invalid(SPEC.child('caBundle'), size, 'local APIServices may not have a caBundle'));
  }
  if (insecureSkipTLSVerify) {
    const reason = 'local APIServices may not have insecureSkipTLSVerify';
    errors.push(invalid(SPEC.child('insecureSkipTLSVerify'), true, reason));
  }
}

function checkService(errors: Errors, spec: Partial<IAPIServiceSpec>): void {
  const { namespace, name, port = 443 } = spec.service ?? {};
  const path = SPEC.child('service');
  if (!namespace) errors.push(required(path.child('namespace')));
  if (!name) errors.push(required(path.child('name')));
  const reason = portNumber(port);
  if (reason.length > 0) errors.push(invalid(path.child('port'), port, `port is not valid: ${reason.join(', ')}`));
  if (spec.insecureSkipTLSVerify && spec.caBundle) {
    errors.push(invalid(SPEC.child('insecureSkipTLSVerify'), true, 'may not be true if caBundle is present'));
  }
}

function validate({ metadata, spec = {} as IAPIServiceSpec }: ApiService): FieldError[] {
  const errors = validateObjectMeta(metadata, { namespaced: false, nameRule: nameRule(spec), anyFinalizer: true });
  checkGroupVersion(errors, spec);
  checkPriority(errors, 'groupPriorityMinimum', spec.groupPriorityMinimum ?? 0, GROUP_PRIORITY_MAX);
  checkPriority(errors, 'versionPriority', spec.versionPriority ?? 0, VERSION_PRIORITY_MAX);
  if (spec.service) checkService(errors, spec);
  else checkLocal(errors, spec);
  return errors;
}

function availableCell({ status }: ApiService): string {
  const condition = conditionOf(status?.conditions, 'Available');
  if (!condition) return 'Unknown';
  return condition.status === 'True' || !condition.reason
    ? condition.status
    : `${condition.status} (${condition.reason})`;
}

export const apiService = defineKind<ApiService>({
  group: 'apiregistration.k8s.io',
  version: 'v1',
  kind: 'APIService',
  plural: 'apiservices',
  categories: ['api-extensions'],
  namespaced: false,
  subresources: [{ name: 'status', kind: 'APIService', verbs: STATUS_VERBS }],
  schema: 'io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIService',
  requiresResourceVersionOnUpdate: true,
  applyDefaults({ spec }: ApiService) {
    if (spec?.service) spec.service.port ??= 443;
  },
  prepareForCreate(object: ApiService, { nowMs }: RuleContext) {
    object.status = object.spec?.service ? {} : { conditions: [localCondition(nowMs)] };
  },
  prepareForUpdate(next: ApiService, previous: ApiService) {
    next.status = previous.status;
  },
  prepareForStatusUpdate(next: ApiService, previous: ApiService) {
    next.spec = previous.spec;
    next.metadata = previous.metadata;
  },
  validate,
  validateStatusUpdate({ status }: ApiService) {
    const errors: Errors = [];
    status?.conditions?.forEach(({ status: value }, i) => {
      if (!STATUSES.includes(value)) errors.push(notSupported(`status.conditions[${i}].status`, value, STATUSES));
    });
    return errors;
  },
  columns: [
    NAME_COLUMN,
    column('Service', 'The Service that serves the API, or Local.'),
    column('Available', 'Whether the API is available.'),
    AGE_COLUMN,
  ],
  cells: (object: ApiService, nowMs) => [
    object.metadata.name,
    object.spec?.service ? `${object.spec.service.namespace}/${object.spec.service.name}` : 'Local',
    availableCell(object),
    ageCell(object, nowMs),
  ],
});
