/** The names of Docker's containers. */
import type { ContainerSpec, SandboxSpec } from '../container-runtime.js';

/**
 * Docker rejects duplicate names, so a repeated create finds the first container. No component contains an underscore.
 */
export function sandboxNameOf({ pod, attempt }: SandboxSpec): string {
  return `troupe_POD_${pod.name}_${pod.namespace}_${pod.uid}_${attempt}`;
}

export function containerNameOf({ name, pod, attempt }: ContainerSpec): string {
  return `troupe_${name}_${pod.name}_${pod.namespace}_${pod.uid}_${attempt}`;
}
