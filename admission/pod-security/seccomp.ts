/** Pod Security checks for seccomp profiles. */
import { quoted } from '../../schemas/go/quote.js';
import {
  type Check,
  pluralize,
  exceptOnWindows,
  type PodCheckFunction,
  listed,
  named,
  namesOf,
  type SecurityContext,
  settersOf,
  sortedUnique,
  valuesIn,
} from './check.js';

const OF_POD = 'seccomp.security.alpha.kubernetes.io/pod';
const OF_CONTAINER = 'container.seccomp.security.alpha.kubernetes.io/';
const reason = 'seccompProfile';

const isAllowedText = (profile: string): boolean =>
  profile === 'runtime/default' || profile === 'docker/default' || profile.startsWith('localhost/');

/** For versions that configured seccomp with annotations instead of a field. */
const checkAnnotations: PodCheckFunction = ({ annotations, containers }) => {
  const keys = sortedUnique([OF_POD, ...containers.map(({ name }) => OF_CONTAINER + name)]);
  const forbidden = keys.flatMap((key) => {
    const profile = annotations[key];
    return profile === undefined || isAllowedText(profile) ? [] : [`${key}=${quoted(profile)}`];
  });
  if (forbidden.length === 0) return undefined;
  return { reason, detail: `forbidden ${pluralize('annotation', forbidden.length)} ${forbidden.sort().join(', ')}` };
};

/** Returns the profile's type if it is forbidden. */
function forbiddenType({ seccompProfile }: Partial<SecurityContext>): string | undefined {
  if (!seccompProfile) return undefined;
  const type: string = seccompProfile.type ?? '';
  return type === 'RuntimeDefault' || type === 'Localhost' ? undefined : type;
}

const explicit: PodCheckFunction = (pod) => {
  const setters = settersOf(pod, (context) => forbiddenType(context) !== undefined);
  if (!setters) return undefined;
  const types = listed(valuesIn(pod, forbiddenType));
  return { reason, detail: `${setters} must not set securityContext.seccompProfile.type to ${types}` };
};

const checkMissing: PodCheckFunction = ({ spec, containers }) => {
  if (spec.securityContext?.seccompProfile) return undefined;
  const silent = namesOf(containers, ({ securityContext }) => securityContext?.seccompProfile === undefined);
  if (silent.length === 0) return undefined;
  const wanted = 'must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"';
  return { reason, detail: `pod or ${named('container', silent)} ${wanted}` };
};

const checkRestricted: PodCheckFunction = (pod) => explicit(pod) ?? checkMissing(pod);

export const seccompChecks: readonly Check[] = [
  {
    id: 'seccompProfile_baseline',
    level: 'baseline',
    since: [
      [0, checkAnnotations],
      [19, explicit],
    ],
  },
  {
    id: 'seccompProfile_restricted',
    level: 'restricted',
    since: [
      [19, checkRestricted],
      [25, exceptOnWindows(checkRestricted)],
    ],
    replaces: 'seccompProfile_baseline',
  },
];
