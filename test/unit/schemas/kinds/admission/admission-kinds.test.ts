import test from 'ava';
import {
  mutatingAdmissionPolicyBinding,
  validatingAdmissionPolicyBinding,
} from '../../../../../schemas/kinds/admission/admission-policy-binding.js';
import type { KindDefinition } from '../../../../../schemas/kinds/kind.js';
import { mutatingAdmissionPolicy } from '../../../../../schemas/kinds/admission/mutating-admission-policy.js';
import { validatingAdmissionPolicy } from '../../../../../schemas/kinds/admission/validating-admission-policy.js';
import {
  mutatingWebhookConfiguration,
  validatingWebhookConfiguration,
} from '../../../../../schemas/kinds/admission/webhook-configuration.js';
import { textsOf } from '../texts-of.js';

const metadata = { name: 'x', creationTimestamp: '2026-01-01T00:00:00Z' };
const nowMs = Date.parse('2026-01-01T00:05:00Z');
const aRule = (some: object = {}) => ({
  operations: ['CREATE'],
  apiGroups: ['apps'],
  apiVersions: ['v1'],
  resources: ['deployments'],
  ...some,
});
const aWebhook = (some: object = {}) => ({
  name: 'a.example.com',
  clientConfig: { service: { namespace: 'default', name: 'hook' } },
  rules: [aRule()],
  sideEffects: 'None',
  admissionReviewVersions: ['v1'],
  ...some,
});

function judged(kind: KindDefinition<object>, fields: object): string[] {
  const object = structuredClone({ metadata, ...fields });
  kind.applyDefaults(object);
  return textsOf(kind.validate(object));
}

const webhooks = (...list: object[]) => judged(validatingWebhookConfiguration, { webhooks: list });

test('a webhook gets Kubernetes’ defaults', (t) => {
  const object: any = { metadata, webhooks: [aWebhook()] };
  mutatingWebhookConfiguration.applyDefaults(object);
  const [{ clientConfig, rules, failurePolicy, matchPolicy, timeoutSeconds, reinvocationPolicy, objectSelector }] =
    object.webhooks;
  t.is(clientConfig.service.port, 443);
  t.is(rules[0].scope, '*');
  t.deepEqual(
    [failurePolicy, matchPolicy, timeoutSeconds, reinvocationPolicy, objectSelector],
    ['Fail', 'Equivalent', 10, 'Never', {}],
  );
  t.deepEqual(textsOf(mutatingWebhookConfiguration.validate(object)), []);
  t.deepEqual(mutatingWebhookConfiguration.cells(object, nowMs), ['x', 1, '5m']);
});

test('a webhook needs a unique qualified name, sideEffects, review versions and a clientConfig', (t) => {
  t.deepEqual(webhooks({ clientConfig: {} }), [
    'webhooks[0].name: Required value',
    'webhooks[0].sideEffects: Required value: must specify one of None, NoneOnDryRun',
    'webhooks[0].clientConfig: Required value: exactly one of url or service is required',
    'webhooks[0].admissionReviewVersions: Required value: must specify one of v1, v1beta1',
  ]);
  t.deepEqual(webhooks(aWebhook({ name: 'a.b', timeoutSeconds: 31, sideEffects: 'Some' })), [
    'webhooks[0].name: Invalid value: "a.b": should be a domain with at least three segments separated by dots',
    'webhooks[0].sideEffects: Unsupported value: "Some": supported values: "None", "NoneOnDryRun"',
    'webhooks[0].timeoutSeconds: Invalid value: 31: the timeout value must be between 1 and 30 seconds',
  ]);
  t.deepEqual(webhooks(aWebhook(), aWebhook({ admissionReviewVersions: ['v9', 'v9'] })), [
    'webhooks[1].admissionReviewVersions[1]: Invalid value: "v9": duplicate version',
    'webhooks[1].admissionReviewVersions: Invalid value: ["v9","v9"]: must include at least one of v1, v1beta1',
    'webhooks[1].name: Duplicate value: "a.example.com"',
  ]);
});

test('a webhook URL must be plain https with a host, and a service needs a valid port and path', (t) => {
  const of = (url: string) => webhooks(aWebhook({ clientConfig: { url } })).map((text) => text.slice(29));
  t.deepEqual(of('https://hook.example.com:8443/path'), []);
  t.deepEqual(
    of('http://u:p@h/?q=1#f'),
    [
      `url: Invalid value: "http": 'https' is the only allowed URL scheme; desired format: https://host[/path]`,
      'url: Invalid value: "u:p": user information is not permitted in the URL',
      'url: Invalid value: "f": fragments are not permitted in the URL',
      'url: Invalid value: "q=1": query parameters are not permitted in the URL',
    ].map((text) => text.slice(4)),
  );
  t.is(of('hook').length, 2);
  const service = { namespace: 'a', name: 'b', path: 'x//y', port: 70_000 };
  t.deepEqual(webhooks(aWebhook({ clientConfig: { service } })), [
    'webhooks[0].clientConfig.service.port: Invalid value: 70000: port is not valid: must be between 1 and 65535, inclusive',
    `webhooks[0].clientConfig.service.path: Invalid value: "x//y": must start with a '/'`,
    'webhooks[0].clientConfig.service.path: Invalid value: "x//y": segment[0] may not be empty',
    'webhooks[0].clientConfig.service.path: Invalid value: "x//y": segment[1] may not be empty',
  ]);
});

test('a rule cannot list values that its wildcard already covers', (t) => {
  const of = (some: object) => webhooks(aWebhook({ rules: [aRule(some)] })).map((text) => text.slice(21));
  t.deepEqual(of({ operations: ['*', 'LOOK'], apiGroups: [], apiVersions: ['*', 'v1'], scope: 'All' }), [
    `operations: Invalid value: ["*","LOOK"]: if '*' is present, must not specify other operations`,
    'operations[1]: Unsupported value: "LOOK": supported values: "*", "CONNECT", "CREATE", "DELETE", "UPDATE"',
    'apiGroups: Required value',
    `apiVersions: Invalid value: ["*","v1"]: if '*' is present, must not specify other API versions`,
    'scope: Unsupported value: "All": supported values: "*", "Cluster", "Namespaced"',
  ]);
  t.deepEqual(of({ resources: ['pods/*', 'pods/log', '*', 'pods'] }), [
    `resources[1]: Invalid value: "pods/log": if 'pods/*' is present, must not specify pods/log`,
    `resources: Invalid value: ["pods/*","pods/log","*","pods"]: if '*' is present, must not specify other resources without subresources`,
  ]);
});

test('match conditions need a unique name and an expression', (t) => {
  const matchConditions = [{ name: 'a', expression: ' ' }, { name: 'a', expression: 'true' }, { expression: 'true' }];
  t.deepEqual(webhooks(aWebhook({ matchConditions })), [
    'webhooks[0].matchConditions[0].expression: Required value',
    'webhooks[0].matchConditions[1].name: Duplicate value: "a"',
    'webhooks[0].matchConditions[2].name: Required value',
  ]);
});

test('match conditions must compile against the request variables and evaluate to a bool', (t) => {
  const of = (expression: string) =>
    webhooks(aWebhook({ matchConditions: [{ name: 'a', expression }] })).map((text) =>
      text.replace('webhooks[0].matchConditions[0].expression: Invalid value: ', ''),
    );
  for (const good of [
    "request.resource.group != 'coordination.k8s.io' && !('system:nodes' in request.userInfo.groups)",
    "object.metadata.?labels['a'].orValue('') == 'b' || oldObject == null",
    "namespaceObject.metadata.labels.exists(key, key == 'a') && request.namespace == 'default'",
    "authorizer.group('apps').resource('deployments').namespace('x').check('update').allowed()",
    "authorizer.requestResource.check('breakglass').allowed()",
  ])
    t.deepEqual(of(good), [], good);
  t.deepEqual(of(' request.user == 1'), [
    `"request.user == 1": compilation failed: ERROR: <input>:1:8: undefined field 'user'\n | request.user == 1\n | .......^`,
  ]);
  t.deepEqual(of('params.on'), [
    `"params.on": compilation failed: ERROR: <input>:1:1: undeclared reference to 'params' (in container '')\n | params.on\n | ^`,
  ]);
  t.deepEqual(of("int('x') == 1"), [
    "webhooks[0].matchConditions[0].expression: Internal error: program instantiation failed: type conversion error from 'string' to 'int'",
  ]);
  t.deepEqual(of('object.spec.on'), ['"object.spec.on": must evaluate to bool but got dyn']);
  t.deepEqual(of('[timestamp("2026-01-01T00:00:00Z")]'), [
    String.raw`"[timestamp(\"2026-01-01T00:00:00Z\")]": must evaluate to bool but got list(google.protobuf.Timestamp)`,
  ]);
});

const matchConstraints = { resourceRules: [aRule()] };

test('match conditions of a policy may use params only if it has a paramKind', (t) => {
  const matchConditions = [{ name: 'a', expression: 'params.on == true' }];
  const spec = { matchConstraints, matchConditions, validations: [{ expression: 'true' }] };
  const paramKind = { apiVersion: 'v1', kind: 'ConfigMap' };
  t.deepEqual(judged(validatingAdmissionPolicy, { spec: { ...spec, paramKind } }), []);
  t.regex(judged(validatingAdmissionPolicy, { spec }).join(), /undeclared reference to 'params'/);
});

test('a validating policy needs matchConstraints, and valid validations or auditAnnotations', (t) => {
  const of = (spec: object) => judged(validatingAdmissionPolicy, { spec });
  t.deepEqual(of({ matchConstraints, validations: [{ expression: 'true' }] }), []);
  t.deepEqual(of({ matchConstraints, validations: [{ expression: 'object.' }] }), [
    `spec.validations[0].expression: Invalid value: "object.": compilation failed: ERROR: <input>:1:8: Syntax error: no viable alternative at input '.'\n | object.\n | .......^`,
  ]);
  t.deepEqual(of({ paramKind: { apiVersion: 'a/b/c', kind: 'K' } }), [
    'spec.paramKind.apiVersion: Invalid value: "a/b/c": unexpected GroupVersion string: a/b/c',
    'spec.matchConstraints: Required value',
    'spec.validations: Required value: validations or auditAnnotations must contain at least one item',
    'spec.auditAnnotations: Required value: validations or auditAnnotations must contain at least one item',
  ]);
  const variables = [{ name: 'in', expression: '' }];
  const validations = [{ expression: '', message: 'a\nb', reason: 'Because' }];
  t.deepEqual(of({ matchConstraints, variables, validations, auditAnnotations: [{ key: 'k' }, { key: 'k' }] }), [
    'spec.variables[0].name: Invalid value: "in": must be a valid CEL identifier',
    'spec.variables[0].expression: Required value: expression is not specified',
    'spec.validations[0].expression: Required value: expression is not specified',
    'spec.validations[0].message: Invalid value: "a\\nb": must not contain line breaks',
    'spec.validations[0].reason: Unsupported value: "Because": supported values: "Forbidden", "Invalid", "RequestEntityTooLarge"',
    'spec.auditAnnotations[0].valueExpression: Required value: valueExpression is not specified',
    'spec.auditAnnotations[1].valueExpression: Required value: valueExpression is not specified',
    'spec.auditAnnotations[1].key: Duplicate value: "k"',
  ]);
});

test('a mutating policy needs a mutation that matches its patchType, and cannot match DELETE', (t) => {
  const of = (spec: object) => judged(mutatingAdmissionPolicy, { spec });
  const mutations = [{ patchType: 'JSONPatch', applyConfiguration: { expression: 'Object{}' } }];
  const constraints = { resourceRules: [aRule({ operations: ['DELETE'] })] };
  t.deepEqual(of({ matchConstraints: constraints, mutations }), [
    'spec.matchConstraints.resourceRules.operations: Unsupported value: "DELETE": supported values: "*", "CONNECT", "CREATE", "UPDATE"',
    'spec.mutations[0].jsonPatch: Required value: must be specified when patchType is JSONPatch',
    'spec.mutations[0].applyConfiguration: Invalid value: "{applyConfiguration}": must not be specified when patchType is JSONPatch',
    'spec.reinvocationPolicy: Required value',
  ]);
  const good = { patchType: 'ApplyConfiguration', applyConfiguration: { expression: 'Object{}' } };
  t.deepEqual(of({ matchConstraints, mutations: [good], reinvocationPolicy: 'Never' }), []);
});

test('a binding needs a policyName, an unambiguous paramRef and compatible validationActions', (t) => {
  const of = (spec: object) => judged(validatingAdmissionPolicyBinding, { spec });
  t.deepEqual(of({ policyName: 'p', validationActions: ['Deny'] }), []);
  const paramRef = { name: 'n', selector: {} };
  t.deepEqual(of({ paramRef, validationActions: ['Deny', 'Warn'] }), [
    'spec.policyName: Required value',
    'spec.paramRef.name: Forbidden: name and selector are mutually exclusive',
    'spec.paramRef.selector: Forbidden: name and selector are mutually exclusive',
    'spec.paramRef.parameterNotFoundAction: Required value',
    'spec.validationActions: Invalid value: ["Deny","Warn"]: must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)',
  ]);
  t.deepEqual(judged(mutatingAdmissionPolicyBinding, { spec: { policyName: 'p' } }), []);
  const binding = { metadata, spec: { policyName: 'p', paramRef: { name: 'n' } } };
  t.deepEqual(validatingAdmissionPolicyBinding.cells(binding, nowMs), ['x', 'p', '*/n', '5m']);
});

test('a status update of a policy keeps its spec and metadata, and validates the conditions', (t) => {
  const previous: any = { metadata, spec: { matchConstraints }, status: {} };
  const next: any = {
    metadata: { ...metadata, labels: { a: 'b' } },
    spec: {},
    status: { conditions: [{ type: 'A' }] },
  };
  validatingAdmissionPolicy.prepareForStatusUpdate?.(next, previous);
  t.is(next.spec, previous.spec);
  t.is(next.metadata, previous.metadata);
  t.deepEqual(textsOf(validatingAdmissionPolicy.validateStatusUpdate?.(next, previous)), [
    'status.conditions[0].status: Unsupported value: "": supported values: "False", "True", "Unknown"',
    'status.conditions[0].lastTransitionTime: Required value',
    'status.conditions[0].reason: Required value',
  ]);
});
