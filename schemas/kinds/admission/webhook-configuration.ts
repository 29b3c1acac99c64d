/** admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration and MutatingWebhookConfiguration. */
import type { IMutatingWebhook, IValidatingWebhook } from '../../api/admissionregistration-v1.js';
import type { FieldError } from '../../errors.js';
import { duplicate, invalid, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { validateLabelSelector } from '../../meta/label-selector.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1035Label, dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import {
  checkMatchConditions,
  checkRule,
  defaultRules,
  FAILURE_POLICIES,
  MATCH_POLICIES,
  REINVOCATION_POLICIES,
} from './admission-rules.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import { checkOneOf, type Errors } from '../pod/pod-field-rules.js';
import { Path } from '../pod/pod-path.js';
import { checkClientConfig } from './webhook-client-config.js';
import { rejectStaticName } from './static-names.js';

export const ADMISSION_GROUP = 'admissionregistration.k8s.io';

type Webhook = IValidatingWebhook & Pick<IMutatingWebhook, 'reinvocationPolicy'>;
type Configuration = KubeObject & { webhooks?: Webhook[] };

const RULES = { namespaced: false, nameRule: dns1123Subdomain, anyFinalizer: true };
const WEBHOOKS = Path.of('webhooks');
const SIDE_EFFECTS: readonly string[] = ['None', 'NoneOnDryRun'];
const REVIEW_VERSIONS: readonly string[] = ['v1', 'v1beta1'];
const TIMEOUT_SECONDS_MAX = 30;

function defaultWebhook(webhook: Webhook): void {
  webhook.failurePolicy ??= 'Fail';
  webhook.matchPolicy ??= 'Equivalent';
  webhook.namespaceSelector ??= {};
  webhook.objectSelector ??= {};
  webhook.timeoutSeconds ??= 10;
  if (webhook.clientConfig?.service) webhook.clientConfig.service.port ??= 443;
  defaultRules(webhook.rules);
}

function checkName(errors: Errors, path: Path, name: string | undefined): void {
  if (!name) return void errors.push(required(path));
  const messages = dns1123Subdomain(name);
  if (messages.length > 0) errors.push(invalid(path, name, messages.join(',')));
  else if (name.split('.').length < 3) {
    errors.push(invalid(path, name, 'should be a domain with at least three segments separated by dots'));
  }
}

function checkSideEffects(errors: Errors, path: Path, sideEffects: string | undefined): void {
  if (!sideEffects) errors.push(required(path, `must specify one of ${SIDE_EFFECTS.join(', ')}`));
  else if (!SIDE_EFFECTS.includes(sideEffects)) errors.push(notSupported(path, sideEffects, SIDE_EFFECTS));
}

function checkReviewVersions(errors: Errors, path: Path, versions: readonly string[] = []): void {
  const known = REVIEW_VERSIONS.join(', ');
  if (versions.length === 0) return void errors.push(required(path, `must specify one of ${known}`));
  versions.forEach((version, i) => {
    if (versions.indexOf(version) < i) errors.push(invalid(path.index(i), version, 'duplicate version'));
    else pushInvalid(errors, path.index(i), version, dns1035Label(version));
  });
  if (!versions.some((version) => REVIEW_VERSIONS.includes(version))) {
    errors.push(invalid(path, versions, `must include at least one of ${known}`));
  }
}

function checkWebhook(errors: Errors, path: Path, webhook: Webhook): void {
  const { timeoutSeconds } = webhook;
  checkName(errors, path.child('name'), webhook.name);
  webhook.rules?.forEach((rule, i) => {
    checkRule(errors, path.child('rules').index(i), rule);
  });
  checkOneOf(errors, path, 'failurePolicy', webhook.failurePolicy, FAILURE_POLICIES);
  checkOneOf(errors, path, 'matchPolicy', webhook.matchPolicy, MATCH_POLICIES);
  checkSideEffects(errors, path.child('sideEffects'), webhook.sideEffects);
  if (timeoutSeconds !== undefined && (timeoutSeconds > TIMEOUT_SECONDS_MAX || timeoutSeconds < 1)) {
    const reason = `the timeout value must be between 1 and ${TIMEOUT_SECONDS_MAX} seconds`;
    errors.push(invalid(path.child('timeoutSeconds'), timeoutSeconds, reason));
  }
  for (const field of ['namespaceSelector', 'objectSelector'] as const) {
    errors.push(...validateLabelSelector(webhook[field] as never, String(path.child(field))));
  }
  checkOneOf(errors, path, 'reinvocationPolicy', webhook.reinvocationPolicy, REINVOCATION_POLICIES);
  checkClientConfig(errors, path.child('clientConfig'), webhook.clientConfig ?? {});
  checkMatchConditions(errors, path.child('matchConditions'), webhook.matchConditions);
  checkReviewVersions(errors, path.child('admissionReviewVersions'), webhook.admissionReviewVersions);
}

function validate({ metadata, webhooks = [] }: Configuration): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const seen = new Set<string>();
  webhooks.forEach((webhook, i) => {
    checkWebhook(errors, WEBHOOKS.index(i), webhook);
    const { name } = webhook;
    if (!name) return;
    if (seen.has(name)) errors.push(duplicate(WEBHOOKS.index(i).child('name'), name));
    seen.add(name);
  });
  return errors;
}

/** Webhooks are never called for reviews, because a failing webhook could then lock everyone out. */
const REVIEWS: Readonly<Record<string, readonly string[]>> = {
  'authentication.k8s.io': ['selfsubjectreviews', 'tokenreviews'],
  'authorization.k8s.io': [
    'localsubjectaccessreviews',
    'selfsubjectaccessreviews',
    'selfsubjectrulesreviews',
    'subjectaccessreviews',
  ],
};

function reviewsNamedBy(apiGroups: readonly string[] = [], resources: readonly string[] = []): string[] {
  if (resources.includes('*')) return [];
  return Object.entries(REVIEWS)
    .filter(([group]) => apiGroups.includes(group))
    .flatMap(([group, reviews]) =>
      reviews.filter((name) => resources.includes(name)).map((name) => `${name}.${group}`),
    );
}

function warningsOf({ webhooks = [] }: Configuration): string[] {
  const text = 'is excluded from admission webhooks; this rule will have no effect';
  return webhooks.flatMap(({ rules = [] }, i) =>
    rules.flatMap(({ apiGroups, resources }, j) =>
      reviewsNamedBy(apiGroups, resources).map((review) => `webhooks[${i}].rules[${j}]: ${review} ${text}`),
    ),
  );
}

const shared = {
  group: ADMISSION_GROUP,
  version: 'v1',
  categories: ['api-extensions'],
  namespaced: false,
  hasGeneration: true,
  requiresResourceVersionOnUpdate: true,
  validateCreate: rejectStaticName,
  validate,
  warningsOf,
  columns: [NAME_COLUMN, column('Webhooks', 'Number of webhooks in the configuration.', 'integer'), AGE_COLUMN],
  cells: (object: Configuration, nowMs: number) => [
    object.metadata.name,
    object.webhooks?.length ?? 0,
    ageCell(object, nowMs),
  ],
};

export const validatingWebhookConfiguration = defineKind<Configuration>({
  ...shared,
  kind: 'ValidatingWebhookConfiguration',
  plural: 'validatingwebhookconfigurations',
  schema: 'io.k8s.api.admissionregistration.v1.ValidatingWebhookConfiguration',
  applyDefaults({ webhooks }: Configuration) {
    webhooks?.forEach(defaultWebhook);
  },
});

export const mutatingWebhookConfiguration = defineKind<Configuration>({
  ...shared,
  kind: 'MutatingWebhookConfiguration',
  plural: 'mutatingwebhookconfigurations',
  schema: 'io.k8s.api.admissionregistration.v1.MutatingWebhookConfiguration',
  applyDefaults({ webhooks }: Configuration) {
    for (const webhook of webhooks ?? []) {
      defaultWebhook(webhook);
      webhook.reinvocationPolicy ??= 'Never';
    }
  },
});
