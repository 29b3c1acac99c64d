/**
 * Annotations of a stack's pod template for Compose keys that restrict a service. They are not container options,
 * because an agent or host of 0.3.0 would refuse the pod. It runs the pod without them, as it did before.
 */
import type { Container, Pod } from '../meta/object.js';

/** The number of processes and threads that the pod's first container, and each init container, may have. */
export const PIDS_LIMIT = 'stack.troupe.dev/pids-limit';
/** The owners of the files in Secret and ConfigMap volumes, with an optional octal mode: `VOLUME=UID:GID:MODE …`. */
export const FILE_OWNERS = 'stack.troupe.dev/file-owners';
export const POD_RESTRICTIONS = [PIDS_LIMIT, FILE_OWNERS];

/** The kernel's maximum. */
export const PIDS_MAX = 4_194_304;
/** As for `runAsUser`. */
export const ID_MAX = 2_147_483_647;

export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
  /** Replaces the mode of the volume's items. */
  readonly mode?: number | undefined;
}

export const formatFileOwner = (volume: string, { uid, gid, mode }: FileOwner): string =>
  `${volume}=${uid}:${gid}${mode === undefined ? '' : `:${mode.toString(8)}`}`;

export function fileOwnerOf({ metadata }: Pod, volume: string): FileOwner | undefined {
  const entry = metadata.annotations?.[FILE_OWNERS]?.split(' ').find((one) => one.startsWith(`${volume}=`));
  const [, uid, gid, mode] =
    /^(\d{1,10}):(\d{1,10})(?::([0-7]{1,3}))?$/.exec(entry?.slice(volume.length + 1) ?? '') ?? [];
  if (uid === undefined || gid === undefined) return undefined;
  return { uid: Number(uid), gid: Number(gid), mode: mode === undefined ? undefined : Number.parseInt(mode, 8) };
}

/** Sidecars, which a webhook may have added, are not part of the service. */
const isOfService = ({ containers, initContainers = [] }: Pod['spec'], name: string): boolean =>
  name === containers[0]?.name || initContainers.some((step) => step.name === name && step.restartPolicy !== 'Always');

export function pidsLimitOf({ metadata, spec }: Pod, { name }: Container): number | undefined {
  const text = metadata.annotations?.[PIDS_LIMIT];
  if (text === undefined || !isOfService(spec, name) || !/^[1-9]\d{0,9}$/.test(text)) return undefined;
  return Math.min(Number(text), PIDS_MAX);
}
