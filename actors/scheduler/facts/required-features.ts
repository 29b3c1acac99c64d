/** Derives the node-declared features that a pod requires (KEP-5328). */
import type { Container, PodSpec } from '../../../schemas/meta/object.js';
import { neededRuntimeFeatures } from './runtime-features.js';

const NONE: readonly string[] = [];

const restartsAll = (container: Container): boolean =>
  container.restartPolicyRules?.some(({ action }) => action === 'RestartAllContainers') === true;

/** Returns the features by their Kubernetes names, followed by those of the container runtime. */
export function requiredFeatures(spec: PodSpec): readonly string[] {
  const { containers, initContainers, hostNetwork, hostUsers } = spec;
  const restarts = containers.some(restartsAll) || initContainers?.some(restartsAll);
  const mapsHostNetwork = hostNetwork && hostUsers === false;
  const ofRuntime = neededRuntimeFeatures(spec);
  if (!restarts && !mapsHostNetwork && ofRuntime.length === 0) return NONE;
  return [
    ...(restarts ? ['RestartAllContainersOnContainerExits'] : []),
    ...(mapsHostNetwork ? ['UserNamespacesHostNetworkSupport'] : []),
    ...ofRuntime,
  ];
}
