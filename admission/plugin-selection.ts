/** The administrator's selection and configuration of admission plugins. */
import type { KindCatalog } from '../runtime/kinds/kind-catalog.js';
import type { Clock } from '../runtime/process/clock.js';
import type { Logger } from '../runtime/process/logger.js';
import type { ObjectLookup } from '../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../runtime/writes/admission-plugin.js';
import type { ResourceClient } from '../runtime/writes/resource-client.js';
import type { LimitedResource } from '../schemas/kinds/quota/uncovered-usage.js';
import type { StaticManifests } from './admission-objects.js';
import type { PodSecuritySettings } from './configuration/pod-security-settings.js';
import type { AdmissionAuthorizer } from './permissions/process-authorizer.js';

export interface OptionalPluginDependencies {
  readonly lookup: ObjectLookup;
  readonly kinds: KindCatalog;
  readonly clock: Clock;
  readonly authorizer: AdmissionAuthorizer;
}

export interface PluginSelection {
  readonly podSecurity?: PodSecuritySettings | undefined;
  readonly limitedResources?: readonly LimitedResource[] | undefined;
  /** Absent unless a plugin has a `staticManifestsDir`. `follow` starts to reload the files. */
  readonly manifests?: (StaticManifests & { follow(clock: Clock, logger: Logger): void }) | undefined;
  /** Creates the namespace of a user's new object. Absent unless NamespaceAutoProvision is enabled. */
  readonly provideNamespace?: ((cluster: ResourceClient, name: string) => Promise<void>) | undefined;
  /** Inserts the enabled plugins among the default ones, and removes the disabled ones. */
  arrange(byDefault: readonly AdmissionPlugin[], deps: OptionalPluginDependencies): readonly AdmissionPlugin[];
}
