/** Translates SELinux options and mounts that need a label into Docker's terms, which Podman shares. Pure. */
import { type ContainerSpec, type Mount, RuntimeError, type SeLinuxOptions } from '../container-runtime.js';

const FIELDS = ['user', 'role', 'type', 'level'] as const;
/** The engines join the fields with colons, so only the last may contain any. */
const [NAME, LEVEL] = [/^[\w.-]+$/, /^[\w.,:-]+$/];

/** Returns the entries for `SecurityOpt`. Throws RuntimeError `invalid`. */
export function labelOptions(options: SeLinuxOptions = {}): string[] {
  return FIELDS.flatMap((field) => {
    const value = options[field];
    if (!value) return [];
    if ((field === 'level' ? LEVEL : NAME).test(value)) return `label=${field}:${value}`;
    throw new RuntimeError(
      'invalid',
      `seLinuxOptions.${field} ${JSON.stringify(value)} is not a valid SELinux ${field}`,
    );
  });
}

/** `system_u:system_r:container_t:s0:c1,c2` → `s0:c1,c2`. Undefined for a container without a label. */
export const levelOf = (processLabel: string | undefined): string | undefined =>
  processLabel?.split(':').slice(3).join(':') || undefined;

interface Sandbox {
  readonly hostPID: boolean;
  readonly hostIPC: boolean;
  readonly seLinuxLevel?: string | undefined;
}

/**
 * Returns a container's label, or undefined if it runs unconfined. The engines copy the sandbox's level only to
 * containers without any options, so it is always named here.
 */
export function labelOf(
  { privileged, seLinux }: ContainerSpec['security'],
  sandbox: Sandbox,
): SeLinuxOptions | undefined {
  const hasOptions = FIELDS.some((field) => seLinux?.[field]);
  if (privileged || ((sandbox.hostPID || sandbox.hostIPC) && !hasOptions)) return undefined;
  return { ...seLinux, level: seLinux?.level || sandbox.seLinuxLevel };
}

/**
 * Returns the entry for `Binds`, since `Mounts` cannot relabel. Without a known level, the engine picks one for each
 * container, and a private label would lock out the pod's others. Throws RuntimeError `invalid`.
 */
export function relabelingBind(mount: Mount, { level }: SeLinuxOptions, propagation: string | undefined): string {
  const { hostPath, containerPath, readOnly, relabel } = mount;
  const path = [hostPath, containerPath].find((one) => one.includes(':'));
  if (path !== undefined)
    throw new RuntimeError('invalid', `cannot mount ${JSON.stringify(path)} with SELinux: use a path without colons`);
  const modes = [
    readOnly ? 'ro' : 'rw',
    relabel === 'private' && level ? 'Z' : 'z',
    ...(propagation ? [propagation] : []),
  ];
  return `${hostPath}:${containerPath}:${modes.join(',')}`;
}
