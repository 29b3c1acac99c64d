/** The deprecated AppArmor annotations, which a new pod gets as fields too. */
import type { IAppArmorProfile, IContainer, IPodTemplateSpec } from '../../api/core-v1.js';
import { trimSpace } from '../../go/strings.js';
import { deepEqual } from '../../meta/deep-equal.js';
import type { Input, PodInput } from '../input.js';
import { APPARMOR, LOCALHOST } from './pod-annotations.js';
import { SPEC } from './pod-path.js';
import { APPARMOR_PATH_MAX } from './pod-security.js';
import { eachContainer } from './pod-windows.js';

type PodOrTemplate = Pick<Input<IPodTemplateSpec>, 'spec'> & {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> };
};

/** Returns undefined if no valid field has the annotation's meaning. */
function profileOf(annotation: string): IAppArmorProfile | undefined {
  if (annotation === 'unconfined') return { type: 'Unconfined' };
  if (annotation === 'runtime/default') return { type: 'RuntimeDefault' };
  const localhostProfile = annotation.startsWith(LOCALHOST) ? annotation.slice(LOCALHOST.length) : '';
  const isValid = trimSpace(localhostProfile) === localhostProfile && localhostProfile.length <= APPARMOR_PATH_MAX;
  return localhostProfile && isValid ? { type: 'Localhost', localhostProfile } : undefined;
}

/** Returns the containers whose annotation says something that neither their own field nor the pod's does. */
function annotatedContainers({ metadata, spec }: PodOrTemplate): Map<Input<IContainer>, IAppArmorProfile | undefined> {
  const found = new Map<Input<IContainer>, IAppArmorProfile | undefined>();
  const annotations = metadata?.annotations;
  if (!annotations || !spec) return found;
  eachContainer(spec, SPEC, (container) => {
    const annotation = annotations[APPARMOR + container.name];
    if (annotation === undefined || container.securityContext?.appArmorProfile) return;
    const profile = profileOf(annotation);
    if (!profile || !deepEqual(profile, spec.securityContext?.appArmorProfile)) found.set(container, profile);
  });
  return found;
}

/** In place. */
export function copyAppArmorAnnotations(pod: PodInput): void {
  if (pod.spec.os?.name === 'windows') return;
  for (const [container, appArmorProfile] of annotatedContainers(pod))
    if (appArmorProfile) container.securityContext = { ...container.securityContext, appArmorProfile };
}

/** `prefix` is the path of a template with a final dot, or '' for a pod. */
export const appArmorWarnings = (prefix: string, pod: PodOrTemplate): string[] =>
  [...annotatedContainers(pod).keys()].map(
    ({ name }) =>
      `${prefix}metadata.annotations[${APPARMOR}${name}]: deprecated since v1.30; use the "appArmorProfile" field instead`,
  );
