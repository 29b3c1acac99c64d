/** Pod Security checks for the Linux capabilities of containers. */
import type { Container } from '../../schemas/meta/object.js';
import { type Check, exceptOnWindows, type PodCheckFunction, listed, named, namesOf, sortedUnique } from './check.js';

/** The capabilities that container runtimes grant by default. */
const DEFAULT_CAPABILITIES: readonly string[] = [
  'AUDIT_WRITE',
  'CHOWN',
  'DAC_OVERRIDE',
  'FOWNER',
  'FSETID',
  'KILL',
  'MKNOD',
  'NET_BIND_SERVICE',
  'SETFCAP',
  'SETGID',
  'SETPCAP',
  'SETUID',
  'SYS_CHROOT',
];

/** Describes the added capabilities that are not allowed. Returns undefined if there are none. */
function describeAdded(containers: readonly Container[], allowed: readonly string[]): string | undefined {
  const beyond = ({ securityContext }: Container) =>
    (securityContext?.capabilities?.add ?? []).filter((capability) => !allowed.includes(capability));
  const names = namesOf(containers, (container) => beyond(container).length > 0);
  if (names.length === 0) return undefined;
  const capabilities = listed(sortedUnique(containers.flatMap(beyond)));
  return `${named('container', names)} must not include ${capabilities} in securityContext.capabilities.add`;
}

const nonDefaultCapabilities: PodCheckFunction = ({ containers }) => {
  const detail = describeAdded(containers, DEFAULT_CAPABILITIES);
  return detail === undefined ? undefined : { reason: 'non-default capabilities', detail };
};

const checkUnrestricted: PodCheckFunction = ({ containers }) => {
  const keeping = namesOf(containers, ({ securityContext }) => !securityContext?.capabilities?.drop?.includes('ALL'));
  const details = [
    ...(keeping.length > 0
      ? [`${named('container', keeping)} must set securityContext.capabilities.drop=["ALL"]`]
      : []),
    describeAdded(containers, ['NET_BIND_SERVICE']) ?? [],
  ].flat();
  return details.length > 0 ? { reason: 'unrestricted capabilities', detail: details.join('; ') } : undefined;
};

export const capabilityChecks: readonly Check[] = [
  { id: 'capabilities_baseline', level: 'baseline', since: [[0, nonDefaultCapabilities]] },
  {
    id: 'capabilities_restricted',
    level: 'restricted',
    since: [
      [22, checkUnrestricted],
      [25, exceptOnWindows(checkUnrestricted)],
    ],
    replaces: 'capabilities_baseline',
  },
];
