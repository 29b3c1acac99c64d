/** Pod Security checks for settings that give a container more privileges than its user has. */
import {
  type Check,
  exceptOnWindows,
  exceptInUserNamespace,
  type PodCheckFunction,
  named,
  namesOf,
  settersOf,
} from './check.js';
import { listed, sortedUnique } from './check.js';

const checkPrivileged: PodCheckFunction = ({ containers }) => {
  const names = namesOf(containers, ({ securityContext }) => securityContext?.privileged === true);
  if (names.length === 0) return undefined;
  return { reason: 'privileged', detail: `${named('container', names)} must not set securityContext.privileged=true` };
};

const hostProcess: PodCheckFunction = (pod) => {
  const setters = settersOf(pod, ({ windowsOptions }) => windowsOptions?.hostProcess === true);
  if (!setters) return undefined;
  return { reason: 'hostProcess', detail: `${setters} must not set securityContext.windowsOptions.hostProcess=true` };
};

const escalation: PodCheckFunction = ({ containers }) => {
  const names = namesOf(containers, ({ securityContext }) => securityContext?.allowPrivilegeEscalation !== false);
  if (names.length === 0) return undefined;
  const detail = `${named('container', names)} must set securityContext.allowPrivilegeEscalation=false`;
  return { reason: 'allowPrivilegeEscalation != false', detail };
};

const procMount: PodCheckFunction = ({ containers }) => {
  const mountOf = ({ securityContext }: (typeof containers)[number]) => securityContext?.procMount ?? 'Default';
  const names = namesOf(containers, (container) => mountOf(container) !== 'Default');
  if (names.length === 0) return undefined;
  const mounts = sortedUnique(containers.map(mountOf)).filter((mount) => mount !== 'Default');
  return {
    reason: 'procMount',
    detail: `${named('container', names)} must not set securityContext.procMount to ${listed(mounts)}`,
  };
};

export const privilegeChecks: readonly Check[] = [
  { id: 'privileged', level: 'baseline', since: [[0, checkPrivileged]] },
  { id: 'windowsHostProcess', level: 'baseline', since: [[0, hostProcess]] },
  {
    id: 'allowPrivilegeEscalation',
    level: 'restricted',
    since: [
      [8, escalation],
      [25, exceptOnWindows(escalation)],
    ],
  },
  {
    id: 'procMount',
    level: 'baseline',
    since: [
      [0, procMount],
      [35, exceptInUserNamespace(procMount)],
    ],
  },
  { id: 'procMount_restricted', level: 'restricted', since: [[35, procMount]], replaces: 'procMount' },
];
