/** The webhook configurations of an admission rule. */
import type { Admission } from '../definitions/admission.js';
import { Pod } from '../definitions/built-in-kinds.js';
import { type ExtensionObject, labelled } from './extension-manifests.js';
import { EXTENSION_NAMESPACE, groupOf, isSameKind, qualifiedNameOf, versionOf } from './names.js';

export const WEBHOOK_TIMEOUT_SECONDS = 10;
/** A rule that is down must not keep itself, other extensions or the cluster's own components from starting. */
export const EXEMPT_NAMESPACES = ['kube-system', 'kube-node-lease', EXTENSION_NAMESPACE];

export interface WebhookTarget {
  /** Without a path. The default is the extension's Service. */
  readonly url?: string;
  /** PEM in base64. */
  readonly caBundle?: string;
}

export const operationsOf = (rule: Admission) => rule.operations ?? ['CREATE', 'UPDATE'];

function webhookOf(rule: Admission, path: string, { url, caBundle }: WebhookTarget) {
  const { name, kind, namespaces } = rule;
  const key = 'kubernetes.io/metadata.name';
  // These subresources change a pod's containers, and would otherwise bypass the rule.
  const subresources = isSameKind(kind, Pod) ? ['pods/ephemeralcontainers', 'pods/resize'] : [];
  const address = url ? { url: url + path } : { service: { name, namespace: EXTENSION_NAMESPACE, path, port: 443 } };
  return {
    name: `${name}.extensions.troupe.dev`,
    admissionReviewVersions: ['v1'],
    clientConfig: { ...address, caBundle },
    failurePolicy: rule.failurePolicy,
    sideEffects: 'None',
    timeoutSeconds: WEBHOOK_TIMEOUT_SECONDS,
    namespaceSelector: {
      matchExpressions: [
        namespaces
          ? { key, operator: 'In', values: namespaces }
          : { key, operator: 'NotIn', values: EXEMPT_NAMESPACES },
      ],
    },
    objectSelector: rule.selector ?? {},
    rules: [
      {
        apiGroups: [groupOf(kind)],
        apiVersions: [versionOf(kind)],
        resources: [kind.plural, ...subresources],
        operations: operationsOf(rule),
      },
    ],
  };
}

export function webhookManifests(rule: Admission, target: WebhookTarget): ExtensionObject[] {
  const configuration = (type: string, webhook: object) => ({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: `${type}WebhookConfiguration`,
    metadata: { name: qualifiedNameOf(rule.name) },
    webhooks: [webhook],
  });
  const mutating = { ...webhookOf(rule, '/mutate', target), reinvocationPolicy: 'IfNeeded' };
  return labelled(rule.name, [
    ...(rule.mutate ? [configuration('Mutating', mutating)] : []),
    ...(rule.validate ? [configuration('Validating', webhookOf(rule, '/validate', target))] : []),
  ]);
}
