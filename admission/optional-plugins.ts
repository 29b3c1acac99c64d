/**
 * The admission plugins that an administrator can enable, with their positions in Kubernetes' order, and the default
 * ones that can be disabled. Loaded only if a flag configures admission.
 */
import { AdmissionSettingsError } from './configuration/admission-configuration.js';
import { parseEventLimits } from './configuration/event-limits.js';
import { parseImagePolicy } from './configuration/image-policy.js';
import { parseLimitedResources } from './configuration/limited-resources.js';
import { parseNodeSelectors } from './configuration/node-selectors.js';
import { parsePodSecuritySettings } from './configuration/pod-security-settings.js';
import { parseTolerationRules } from './configuration/toleration-rules.js';
import type { PostReview } from '../runtime/webhooks/post-json.js';
import type { AdmissionPlugin } from '../runtime/writes/admission-plugin.js';
import type { OptionalPluginDependencies, PluginSelection } from './plugin-selection.js';
import { alwaysPullImages } from './plugins/optional/always-pull-images.js';
import { denyServiceExternalIps } from './plugins/optional/deny-service-external-ips.js';
import { eventRateLimit } from './plugins/optional/event-rate-limit.js';
import { extendedResourceToleration } from './plugins/optional/extended-resource-toleration.js';
import { imagePolicyWebhook } from './plugins/optional/image-policy-webhook.js';
import { limitPodHardAntiAffinityTopology } from './plugins/optional/limit-pod-hard-anti-affinity-topology.js';
import { ownerReferencesPermissionEnforcement } from './plugins/optional/owner-references-permission-enforcement.js';
import { provideNamespace } from './plugins/optional/namespace-auto-provision.js';
import { podNodeSelector } from './plugins/optional/pod-node-selector.js';
import { podTolerationRestriction } from './plugins/optional/pod-toleration-restriction.js';

type Make = (deps: OptionalPluginDependencies) => AdmissionPlugin;

/**
 * Creates a client for the webhook that a kubeconfig names. Throws a descriptive Error if the kubeconfig is invalid.
 */
type Reviews = (kubeconfig: string) => PostReview;

interface OptionalPlugin {
  readonly name: string;
  /** The default plugin that this one runs before. */
  readonly before: string;
  /** `configuration` is the plugin's configuration document, if any. Throws AdmissionSettingsError. */
  readonly configured: (configuration: unknown, reviewsBy: Reviews) => Make;
}

const simplePlugin = (plugin: AdmissionPlugin, before: string): OptionalPlugin => ({
  name: plugin.name,
  before,
  configured: () => () => plugin,
});

/** In Kubernetes' order. */
const OPTIONAL: readonly OptionalPlugin[] = [
  simplePlugin(limitPodHardAntiAffinityTopology, 'LimitRanger'),
  simplePlugin(alwaysPullImages, 'PodSecurity'),
  {
    name: 'ImagePolicyWebhook',
    before: 'PodSecurity',
    configured: (document, reviewsBy) => {
      const policy = parseImagePolicy(document);
      const post = reviewsBy(policy.kubeconfig);
      return ({ clock }) => imagePolicyWebhook(policy, post, clock);
    },
  },
  {
    name: 'PodNodeSelector',
    before: 'Priority',
    configured: (document) => {
      const selectors = parseNodeSelectors(document);
      return ({ lookup }) => podNodeSelector(lookup, selectors);
    },
  },
  {
    name: 'PodTolerationRestriction',
    before: 'DefaultStorageClass',
    configured: (document) => {
      const rules = document === undefined ? { default: [], whitelist: [] } : parseTolerationRules(document);
      return ({ lookup }) => podTolerationRestriction(lookup, rules);
    },
  },
  {
    name: 'EventRateLimit',
    before: 'DefaultStorageClass',
    configured: (document) => {
      const limits = parseEventLimits(document);
      return ({ clock }) => eventRateLimit(limits, clock);
    },
  },
  simplePlugin(extendedResourceToleration, 'DefaultStorageClass'),
  {
    name: 'OwnerReferencesPermissionEnforcement',
    before: 'PersistentVolumeClaimResize',
    configured:
      () =>
      ({ kinds, authorizer }) =>
        ownerReferencesPermissionEnforcement(kinds, authorizer),
  },
  simplePlugin(denyServiceExternalIps, 'PodTopologyLabels'),
];

const AUTO_PROVISION = 'NamespaceAutoProvision';

/** The plugins that Kubernetes or kubeadm also enable by default. Troupe's other default plugins cannot be disabled. */
const BY_DEFAULT: readonly string[] = [
  'CertificateSubjectRestriction',
  'DefaultIngressClass',
  'DefaultStorageClass',
  'DefaultTolerationSeconds',
  'LimitRanger',
  'MutatingAdmissionPolicy',
  'MutatingAdmissionWebhook',
  'NamespaceLifecycle',
  'NodeDeclaredFeatureValidator',
  'NodeRestriction',
  'PersistentVolumeClaimResize',
  'PodResizeValidator',
  'PodSecurity',
  'PodTopologyLabels',
  'Priority',
  'ResourceQuota',
  'RuntimeClass',
  'ServiceAccount',
  'StorageObjectInUseProtection',
  'TaintNodesByCondition',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionWebhook',
];

export const pluginNames: readonly string[] = [
  ...BY_DEFAULT,
  AUTO_PROVISION,
  ...OPTIONAL.map(({ name }) => name),
].toSorted();

/**
 * Further plugins that Kubernetes enables by default, and that users therefore have in their flags. Troupe either
 * always enforces their rules, or they concern types that Kubernetes does not serve by default.
 */
export const impliedPlugins: readonly string[] = [
  'CertificateApproval',
  'CertificateSigning',
  'ClusterTrustBundleAttest',
  'JobValidation',
  'NamespaceExists',
  'PodGroupProtection',
  'PodGroupWorkloadExists',
];

export interface PluginOptions {
  readonly enabled: readonly string[];
  readonly disabled: readonly string[];
  /** Returns a plugin's configuration document, if any. */
  readonly configurationOf: (name: string) => unknown;
  readonly reviewsBy: Reviews;
}

/** Prefixes an AdmissionSettingsError with the plugin's name. */
export function withPluginName<T>(name: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof AdmissionSettingsError ? new AdmissionSettingsError(`${name}: ${error.message}`) : error;
  }
}

/** The plugin names must already be validated. Throws AdmissionSettingsError. */
export function plugInChoice({ enabled, disabled, configurationOf, reviewsBy }: PluginOptions): PluginSelection {
  const chosen = OPTIONAL.filter(({ name }) => enabled.includes(name)).map(({ name, before, configured }) => {
    return { before, make: withPluginName(name, () => configured(configurationOf(name), reviewsBy)) };
  });
  const [security, quota] = [configurationOf('PodSecurity'), configurationOf('ResourceQuota')];
  return {
    podSecurity:
      security === undefined ? undefined : withPluginName('PodSecurity', () => parsePodSecuritySettings(security)),
    limitedResources:
      quota === undefined ? undefined : withPluginName('ResourceQuota', () => parseLimitedResources(quota)),
    provideNamespace: enabled.includes(AUTO_PROVISION) ? provideNamespace : undefined,
    arrange: (byDefault, deps) =>
      byDefault.flatMap((plugin) => [
        ...chosen.filter(({ before }) => before === plugin.name).map(({ make }) => make(deps)),
        ...(disabled.includes(plugin.name) ? [] : [plugin]),
      ]),
  };
}
