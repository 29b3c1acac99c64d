/** What nodes and the stack commands share about the paths that an image declares with VOLUME. */
import { posix } from 'node:path';
import type { KubeObject, Pod } from '../meta/object.js';
import { hashOf } from './object-names.js';
import { stackAnnotations } from './stack-labels.js';

/** Declared by a node that keeps such paths beyond a stack's pod, and moves them into claims. */
export const KEEPS_VOLUMES_FEATURE = 'TroupeStackVolumes';

export const volumePathsOf = (declared: readonly string[] = []): string[] =>
  [...new Set(declared.map((path) => posix.resolve('/', path)))].filter((path) => path !== '/');

/** Returns the mounts of a stack's anonymous volumes of several replicas, which nodes keep like such paths. */
export const replicaMountsOf = ({ containers, volumes }: Pod['spec']): { name: string; mountPath: string }[] =>
  (containers[0]!.volumeMounts ?? []).filter(({ name, mountPath, readOnly, subPath }) => {
    const emptyDir = volumes?.find((volume) => volume.name === name)?.emptyDir;
    // The name tells them from volumes that a webhook has added.
    return emptyDir && !emptyDir.medium && !readOnly && !subPath && name.endsWith(`-${hashOf(mountPath)}`);
  });

/** The stack commands parse this Event, also from nodes of the previous release, so it must not change. */
export const lostVolumesMessage = (paths: readonly string[]): string =>
  `the image's VOLUME ${paths.join(', ')} is lost when the pod is replaced; mount a volume there to keep it`;

export const pathsInMessage = (message: string): string[] =>
  /^the image's VOLUME (.*) is lost when the pod is replaced;/.exec(message)?.[1]!.split(/, (?=\/)/) ?? [];

export const dataNodeOf = ({ metadata }: KubeObject): string | undefined =>
  metadata.annotations?.[stackAnnotations.dataNode];

/** False for a ReplicaSet that has one replica only during the rollout of several. */
export const isSingleReplica = ({ metadata, spec }: KubeObject): boolean =>
  spec.replicas === 1 && (metadata.annotations?.['deployment.kubernetes.io/desired-replicas'] ?? '1') === '1';
