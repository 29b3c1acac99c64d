/** Selects the volumes that a pod's containers use. Like the kubelet, the agent sets up no others. Pure. */
import type { Container, Pod, Volume } from '../../schemas/meta/object.js';

export function usedVolumes({ spec }: Pod): readonly Volume[] {
  const { containers, initContainers = [], ephemeralContainers = [], volumes = [] } = spec;
  if (volumes.length === 0) return volumes;
  const all = [...containers, ...initContainers, ...ephemeralContainers] as readonly Container[];
  const names = new Set(
    all.flatMap(({ volumeMounts = [], volumeDevices = [] }) =>
      [...volumeMounts, ...volumeDevices].map(({ name }) => name),
    ),
  );
  return volumes.filter(({ name }) => names.has(name));
}

/** Whether the volume may be a CSI volume. For a claim, the pod's spec alone does not show that. */
export const mayHaveDriver = ({ csi, ephemeral, persistentVolumeClaim }: Volume): boolean =>
  Boolean(csi ?? ephemeral ?? persistentVolumeClaim);
