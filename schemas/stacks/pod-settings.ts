/**
 * Annotations that a stack's pods get from their Deployment, by way of its ReplicaSet. In the pod template, adding
 * or changing one would replace the pods.
 */
import type { Container, ObjectMeta, Pod } from '../meta/object.js';

/** `true` or `false`: whether the container has done its work once it exits with 0. */
export const RUN_ONCE = 'stack.troupe.dev/run-once';
/** The mount flags of volumes in memory: `VOLUME=nosuid,nodev VOLUME=noexec,mode=700,uid=5`. */
export const TMPFS_FLAGS = 'stack.troupe.dev/tmpfs-flags';
/** The platform for which the service's image is pulled and run, such as `linux/amd64` or `linux/arm/v6`. */
export const PLATFORM = 'stack.troupe.dev/platform';
/** The project's directory, if it is on the service's node and has the source of one of its bind mounts. */
export const LOCAL_PROJECT = 'stack.troupe.dev/local-project';
export const POD_SETTINGS = [RUN_ONCE, TMPFS_FLAGS, PLATFORM, LOCAL_PROJECT];

/** On a ReplicaSet: its generation, followed by the UIDs of the pods that have completed since. */
export const COMPLETED_PODS = 'stack.troupe.dev/completed-pods';
/** Bounds that annotation. */
export const RUN_ONCE_REPLICAS_MAX = 100;
/** The waiting reason of a container that has run once. */
export const COMPLETED = 'Completed';

/** Docker's defaults. All of them only restrict, so any pod may have them. */
export const RESTRICTIONS = ['nosuid', 'nodev', 'noexec'] as const;

/** Whether a mount option sets the mode, owner or group of a tmpfs. */
export const isAccessOption = (option: string): boolean => /^(?:mode=[0-7]{1,5}|[ug]id=\d{1,10})$/.test(option);

/** Docker restarts a container at once if it has run for this long. */
export const HEALTHY_RUN_MS = 10_000;

interface Annotated {
  readonly metadata: Pick<ObjectMeta, 'annotations'>;
}

export const runsOnce = ({ metadata }: Annotated): boolean => metadata.annotations?.[RUN_ONCE] === 'true';

/** Undefined for the further images of a pod, such as those of its debug containers and image volumes. */
export function platformOf({ metadata, spec }: Pod, { name, image }: Container): string | undefined {
  const platform = metadata.annotations?.[PLATFORM];
  // The image of the pod's next version is pulled without a container's name.
  return platform && (name === '' || image === spec.containers[0]!.image) ? platform : undefined;
}

/** Undefined unless the host path is within the project. */
export function localProjectOf({ metadata }: Annotated, hostPath: string): string | undefined {
  const project = metadata.annotations?.[LOCAL_PROJECT];
  return project && `${hostPath}/`.startsWith(`${project}/`) ? project : undefined;
}

export function tmpfsFlagsOf({ metadata }: Annotated, volume: string): string[] {
  const entry = metadata.annotations?.[TMPFS_FLAGS]?.split(' ').find((one) => one.startsWith(`${volume}=`));
  const flags = entry?.slice(volume.length + 1).split(',') ?? [];
  return [...RESTRICTIONS.filter((flag) => flags.includes(flag)), ...flags.filter(isAccessOption)];
}
