/** Pod Security checks for volume types. */
import type { Volume } from '../../schemas/meta/object.js';
import { type Check, pluralize, type PodCheckFunction, listed, named, sortedUnique } from './check.js';

const ALLOWED = [
  'configMap',
  'csi',
  'downwardAPI',
  'emptyDir',
  'ephemeral',
  'image',
  'persistentVolumeClaim',
  'projected',
  'secret',
] as const;

/** If a volume has several types, the first one in this list is reported. */
const RESTRICTED = [
  'hostPath',
  'gcePersistentDisk',
  'awsElasticBlockStore',
  'gitRepo',
  'nfs',
  'iscsi',
  'glusterfs',
  'rbd',
  'flexVolume',
  'cinder',
  'cephfs',
  'flocker',
  'fc',
  'azureFile',
  'vsphereVolume',
  'quobyte',
  'azureDisk',
  'photonPersistentDisk',
  'portworxVolume',
  'scaleIO',
  'storageos',
] as const;

const hostPaths: PodCheckFunction = ({ spec: { volumes = [] } }) => {
  const names = volumes.filter(({ hostPath }) => hostPath !== undefined).map(({ name }) => name);
  return names.length > 0 ? { reason: 'hostPath volumes', detail: named('volume', names) } : undefined;
};

const isAllowed = (volume: Volume): boolean => ALLOWED.some((type) => volume[type] !== undefined);
const typeOf = (volume: Volume): string => RESTRICTED.find((type) => volume[type] !== undefined) ?? 'unknown';

const restrictedTypes: PodCheckFunction = ({ spec: { volumes = [] } }) => {
  const restricted = volumes.filter((volume) => !isAllowed(volume));
  if (restricted.length === 0) return undefined;
  const names = restricted.map(({ name }) => name);
  const types = sortedUnique(restricted.map(typeOf));
  const use = names.length === 1 ? 'uses' : 'use';
  return {
    reason: 'restricted volume types',
    detail: `${named('volume', names)} ${use} ${pluralize('restricted volume type', types.length)} ${listed(types)}`,
  };
};

export const volumeChecks: readonly Check[] = [
  { id: 'hostPathVolumes', level: 'baseline', since: [[0, hostPaths]] },
  { id: 'restrictedVolumes', level: 'restricted', since: [[0, restrictedTypes]], replaces: 'hostPathVolumes' },
];
