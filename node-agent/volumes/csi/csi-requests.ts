/** Builds the CSI requests that mount a volume. Pure. */
import type { CsiVolumeInfo } from '../../../schemas/messages/csi-volumes.js';
import { capabilityOf, type CsiVolume } from './csi-volume.js';

export interface Mounting {
  readonly volume: CsiVolume;
  readonly info: CsiVolumeInfo;
  /** Values of `nodeCapabilities`. */
  readonly can: ReadonlySet<number>;
  /** The pod's fsGroup, which gets write access. */
  readonly gid?: number | undefined;
  /** Absent if the driver does not stage volumes. */
  readonly stagingPath?: string | undefined;
}

const commonOf = ({ volume, info, can, gid, stagingPath }: Mounting) => ({
  volumeId: volume.handle,
  publishContext: info.attachment?.metadata,
  stagingPath,
  capability: capabilityOf(volume, can, gid),
});

export const stageRequest = (mounting: Mounting) => ({
  ...commonOf(mounting),
  secrets: mounting.info.secrets.stage,
  context: mounting.volume.attributes,
});

/** `published.context` is the result of `volumeContext`. */
export const publishRequest = (
  mounting: Mounting,
  targetPath: string,
  published: { readonly context: Readonly<Record<string, string>>; readonly secrets: Readonly<Record<string, string>> },
) => ({ ...commonOf(mounting), targetPath, isReadOnly: mounting.volume.isReadOnly, ...published });
