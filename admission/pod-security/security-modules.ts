/** Pod Security checks that pods do not weaken the node's AppArmor or SELinux confinement. */
import { quoted } from '../../schemas/go/quote.js';
import {
  type Check,
  pluralize,
  type PodCheckFunction,
  listed,
  type SecurityContext,
  settersOf,
  valuesIn,
} from './check.js';

const APPARMOR = 'container.apparmor.security.beta.kubernetes.io/';

/** Returns the profile's type if it is forbidden. */
function forbiddenProfile({ appArmorProfile }: Partial<SecurityContext>): string | undefined {
  if (!appArmorProfile) return undefined;
  const type: string = appArmorProfile.type ?? '';
  return type === 'RuntimeDefault' || type === 'Localhost' ? undefined : type;
}

const isAllowedText = (profile: string): boolean =>
  profile === '' || profile === 'runtime/default' || profile.startsWith('localhost/');

const appArmor: PodCheckFunction = (pod) => {
  const setters = settersOf(pod, (context) => forbiddenProfile(context) !== undefined) ?? [];
  const annotations = Object.entries(pod.annotations)
    .filter(([key, profile]) => key.startsWith(APPARMOR) && !isAllowedText(profile))
    .map(([key, profile]) => `${key}=${quoted(profile)}`)
    .sort();
  const all = [setters, annotations.length > 0 ? pluralize('annotation', annotations.length) : []].flat();
  if (all.length === 0) return undefined;
  const values = [...valuesIn(pod, forbiddenProfile), ...annotations];
  return {
    reason: pluralize('forbidden AppArmor profile', values.length),
    detail: `${all.join(' and ')} must not set AppArmor profile type to ${listed(values)}`,
  };
};

const TYPES: readonly string[] = ['', 'container_t', 'container_init_t', 'container_kvm_t'];

const seLinux =
  (allowed: readonly string[]): PodCheckFunction =>
  (pod) => {
    const typeOf = ({ seLinuxOptions }: Partial<SecurityContext>) => {
      const type = seLinuxOptions?.type ?? '';
      return allowed.includes(type) ? undefined : type;
    };
    const has = (field: 'user' | 'role') => (context: Partial<SecurityContext>) => !!context.seLinuxOptions?.[field];
    const setters = settersOf(
      pod,
      (context) => typeOf(context) !== undefined || has('user')(context) || has('role')(context),
    );
    if (!setters) return undefined;
    const types = valuesIn(pod, typeOf);
    const problems = [
      ...(types.length > 0 ? [`${pluralize('type', types.length)} ${listed(types)}`] : []),
      ...(['user', 'role'] as const)
        .filter((field) => settersOf(pod, has(field)))
        .map((field) => `${field} may not be set`),
    ];
    return {
      reason: 'seLinuxOptions',
      detail: `${setters} set forbidden securityContext.seLinuxOptions: ${problems.join('; ')}`,
    };
  };

export const securityModuleChecks: readonly Check[] = [
  { id: 'appArmorProfile', level: 'baseline', since: [[0, appArmor]] },
  {
    id: 'seLinuxOptions',
    level: 'baseline',
    since: [
      [0, seLinux(TYPES)],
      [31, seLinux([...TYPES, 'container_engine_t'])],
    ],
  },
];
