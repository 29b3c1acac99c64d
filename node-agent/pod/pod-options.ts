/** Applies the container options annotation (schemas/stacks/container-options.ts) on the node. */
import type { Container, Pod } from '../../schemas/meta/object.js';
import { CONTAINER_OPTIONS, type ContainerOptions } from '../../schemas/stacks/container-options.js';
import { readContainerOptions } from '../../schemas/stacks/read-container-options.js';
import { ContainerConfigError } from './environment.js';

/** Throws ContainerConfigError for an invalid annotation. Only its creation validates a pod's options. */
export function optionsOf({ metadata, spec }: Pod, { name }: Container): ContainerOptions {
  const text = metadata.annotations?.[CONTAINER_OPTIONS];
  if (text === undefined) return {};
  const options = readContainerOptions(text, spec);
  if (typeof options === 'string')
    throw new ContainerConfigError(`invalid annotation ${CONTAINER_OPTIONS}: ${options}`);
  return options.get(name) ?? {};
}
