/** Converts a Compose file that is given as text. The project is `shop`, in `/tests/shop`. */
import type { Conversion, Facts, FileFact, Manifest } from '../../../../compose/convert/conversion.js';
import { convertProject } from '../../../../compose/convert/convert-project.js';
import { loadProject } from '../../../../compose/load/load-project.js';
import type { LoadedProject } from '../../../../compose/project.js';
import type { Container, PodSpec, PodTemplateSpec } from '../../../../schemas/meta/object.js';
import { CONTAINER_OPTIONS, type ContainerOptions } from '../../../../schemas/stacks/container-options.js';
import { optionsOf, portsOf } from '../../../reference/compose/own-case.js';

export const LOCAL = { cluster: { nodeCount: 1, localNode: 'here', hostAddress: '192.0.2.1' } } satisfies Facts;
export const REMOTE = { cluster: { nodeCount: 3 } } satisfies Facts;

export function load(text: string): Promise<LoadedProject> {
  const own = { tree: { 'compose.yaml': text }, environment: { TOKEN: 'abc' } };
  return loadProject(optionsOf(own), portsOf(own));
}

export const convert = async (text: string, facts: Facts = LOCAL): Promise<Conversion> =>
  convertProject(await load(text), facts);

/** A file with the service `web`, whose further keys are on line 2. */
export const web = (keys: string, rest = ''): string => `services:\n  web: {image: web, ${keys}}\n${rest}`;

export const fileFact = (text: string): FileFact => ({
  kind: 'file',
  contents: [{ path: '', bytes: Buffer.from(text), executable: false }],
});

export const serviceOf = ({ services }: Conversion, name = 'web') => services.find((each) => each.name === name)!;
export const specOf = (object: Manifest | undefined) => object?.spec as Record<string, unknown>;
export const templateOf = (conversion: Conversion, name?: string) =>
  specOf(serviceOf(conversion, name).workload).template as PodTemplateSpec;
export const podOf = (conversion: Conversion, name?: string): PodSpec => templateOf(conversion, name).spec!;
export const containerOf = (conversion: Conversion, name?: string): Container => podOf(conversion, name).containers[0]!;
export const optionsOfWeb = (conversion: Conversion): ContainerOptions =>
  JSON.parse(templateOf(conversion).metadata!.annotations![CONTAINER_OPTIONS]!).web;
export const sharedOf = ({ shared }: Conversion, kind: string): Manifest[] =>
  shared.filter((each) => each.kind === kind);
export const nodeTermOf = (conversion: Conversion, name?: string) =>
  podOf(conversion, name).affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms[0];
