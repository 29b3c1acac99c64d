/** The users, namespaces and runtime classes that the administrator has exempted from PodSecurity. */
import type { PodSecuritySettings } from '../configuration/pod-security-settings.js';
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import { isAnyStrict, isPrivileged, type Policy, textOf } from '../pod-security/policy-labels.js';
import type { AdmissionRequest } from '../../runtime/writes/admission-plugin.js';

const PREFIX = 'pod-security.kubernetes.io/';
const MODES = ['enforce', 'audit', 'warn'] as const;

export class PodSecurityExemptions {
  constructor(private readonly settings: PodSecuritySettings | undefined) {}

  /** Returns the kind of exemption, if any, for the audit log. `pod` is the written pod or a workload's template. */
  of({ object, originator }: AdmissionRequest, pod: object | undefined): string | undefined {
    const { namespaces, usernames } = this.settings?.exempt ?? {};
    if (namespaces?.has(object?.metadata.namespace ?? '')) return 'namespace';
    if (usernames?.has(originator.username)) return 'user';
    return this.isOfClass(pod) ? 'runtimeClass' : undefined;
  }

  isOfClass(pod: object | undefined): boolean {
    const { spec } = (pod ?? {}) as Partial<Pod>;
    return this.settings?.exempt.runtimeClasses.has(spec?.runtimeClassName ?? '') ?? false;
  }

  hasNamespace(name: string): boolean {
    return this.settings?.exempt.namespaces.has(name) ?? false;
  }

  /** Returns a warning if an exempt namespace has policy labels, which have no effect. */
  warningsFor({ metadata: { name, labels = {} } }: KubeObject, policy: Policy): readonly string[] {
    if (!isAnyStrict(policy)) return [];
    const labeledModes = MODES.filter((mode) => `${PREFIX}${mode}` in labels || `${PREFIX}${mode}-version` in labels);
    const shown = labeledModes
      .filter((mode) => !isPrivileged(policy[mode]))
      .map((mode) => `${mode}=${textOf(policy[mode])}`);
    if (shown.length === 0) return [];
    return [
      `namespace ${JSON.stringify(name)} is exempt from Pod Security, and the policy (${shown.join(', ')}) will be ignored`,
    ];
  }
}
