/** Pod Security checks that containers do not run as root. */
import { type Check, exceptInUserNamespace, type PodCheckFunction, named, namesOf, settersOf } from './check.js';

const nonRoot: PodCheckFunction = (pod) => {
  const reason = 'runAsNonRoot != true';
  const setters = settersOf(pod, ({ runAsNonRoot }) => runAsNonRoot === false);
  if (setters) return { reason, detail: `${setters} must not set securityContext.runAsNonRoot=false` };
  if (pod.spec.securityContext?.runAsNonRoot) return undefined;
  const silent = namesOf(pod.containers, ({ securityContext }) => securityContext?.runAsNonRoot === undefined);
  if (silent.length === 0) return undefined;
  return { reason, detail: `pod or ${named('container', silent)} must set securityContext.runAsNonRoot=true` };
};

const userZero: PodCheckFunction = (pod) => {
  const setters = settersOf(pod, ({ runAsUser }) => runAsUser === 0);
  return setters ? { reason: 'runAsUser=0', detail: `${setters} must not set runAsUser=0` } : undefined;
};

export const userChecks: readonly Check[] = [
  {
    id: 'runAsNonRoot',
    level: 'restricted',
    since: [
      [0, nonRoot],
      [35, exceptInUserNamespace(nonRoot)],
    ],
  },
  {
    id: 'runAsUser',
    level: 'restricted',
    since: [
      [23, userZero],
      [35, exceptInUserNamespace(userZero)],
    ],
  },
];
