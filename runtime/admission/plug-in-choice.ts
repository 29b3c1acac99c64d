/** The administrator's selection and configuration of admission plugins. */
import type { LimitedResource } from '../../schemas/admission-settings/limited-resources.js';
import type { PodSecuritySettings } from '../../schemas/admission-settings/pod-security-settings.js';
import type { KindCatalog } from '../kinds/kind-catalog.js';
import type { Clock } from '../process/clock.js';
import type { KnownObjects } from './known-objects.js';
import type { AdmissionPlugIn } from './plug-in.js';
import type { ResourceClient } from './resource-client.js';
import type { Rights } from './rights/process-rights.js';

export interface OptionalPlugInParts {
  readonly known: KnownObjects;
  readonly kinds: KindCatalog;
  readonly clock: Clock;
  readonly rights: Rights;
}

export interface PlugInChoice {
  readonly podSecurity?: PodSecuritySettings | undefined;
  readonly limitedResources?: readonly LimitedResource[] | undefined;
  /** Creates the namespace of a user's new object. Absent unless NamespaceAutoProvision is enabled. */
  readonly provideNamespace?: ((cluster: ResourceClient, name: string) => Promise<void>) | undefined;
  /** Inserts the enabled plugins among the default ones, and removes the disabled ones. */
  arranged(byDefault: readonly AdmissionPlugIn[], parts: OptionalPlugInParts): readonly AdmissionPlugIn[];
}
