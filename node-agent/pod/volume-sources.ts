/** Gives one pod's volumes access to the API objects that they reference. */
import type { Pod } from '../../schemas/meta/object.js';
import type { VolumeSources } from '../volumes/pod-volumes.js';
import type { PodServices } from './pod-services.js';

const PAGE = 'https://kubernetes.io/docs/tasks/configure-pod-container/security-context/';
const ANCHOR = 'configure-volume-permission-and-ownership-change-policy-for-pods';

const slowText = (uid: string, volume: string): string =>
  `Setting volume ownership for ${uid}/volumes/${volume} is taking longer than expected, consider using OnRootMismatch - ${PAGE}#${ANCHOR}`;

export function volumeSources(services: PodServices, pod: Pod): VolumeSources {
  const { config } = services;
  return {
    configMap: (namespace, name) => config.configMap(namespace, name),
    secret: (namespace, name) => config.secret(namespace, name),
    volume: (claim) => config.volume(pod, claim),
    getVolumeInfo: (volume) => config.getVolumeInfo(pod, volume),
    reportResized: (volume) => config.reportResized(pod, volume),
    ownershipIsSlow: (volume) =>
      services.event(pod, 'Warning', 'VolumePermissionChangeInProgress', slowText(pod.metadata.uid, volume)),
    warn: (reason, message) => services.event(pod, 'Warning', reason, message),
    trustAnchors: (at) => config.trustAnchors(pod, at),
    requestCertificate: (at, stub) => config.requestCertificate(pod, at, stub),
    token: (audience, seconds, mayReuse) => config.token(pod, audience ? [audience] : [], seconds, mayReuse),
  };
}
