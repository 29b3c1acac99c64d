/** Validation of a pod's volumes. */
import type { IVolume } from '../../api/core-v1.js';
import { duplicate, forbidden, invalid, required } from '../../meta/field-errors.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { Input } from '../input.js';
import { checkLabel, type Errors } from './pod-field-rules.js';
import type { Path } from './pod-path.js';
import { checkEphemeral, checkProjected } from './pod-volume-projections.js';
import { REMOTE_SOURCES } from './pod-volume-remote.js';
import * as local from './pod-volume-local.js';

type Sources = Required<Omit<Input<IVolume>, 'name'>>;
type SourceField = keyof Sources;
type SourceRule<Source> = (errors: Errors, path: Path, source: Source) => void;

/** In the order in which Kubernetes checks them. */
const RULES: { readonly [Field in SourceField]: SourceRule<Sources[Field]> } = {
  emptyDir: local.checkEmptyDir,
  hostPath: local.checkHostPath,
  gitRepo: local.checkGitRepo,
  gcePersistentDisk: REMOTE_SOURCES.gcePersistentDisk,
  awsElasticBlockStore: REMOTE_SOURCES.awsElasticBlockStore,
  secret: local.checkSecret,
  nfs: REMOTE_SOURCES.nfs,
  iscsi: REMOTE_SOURCES.iscsi,
  glusterfs: REMOTE_SOURCES.glusterfs,
  flocker: REMOTE_SOURCES.flocker,
  persistentVolumeClaim: local.checkClaim,
  rbd: REMOTE_SOURCES.rbd,
  cinder: REMOTE_SOURCES.cinder,
  cephfs: REMOTE_SOURCES.cephfs,
  quobyte: REMOTE_SOURCES.quobyte,
  downwardAPI: local.checkDownwardApi,
  fc: REMOTE_SOURCES.fc,
  flexVolume: REMOTE_SOURCES.flexVolume,
  configMap: local.checkConfigMap,
  azureFile: REMOTE_SOURCES.azureFile,
  vsphereVolume: REMOTE_SOURCES.vsphereVolume,
  photonPersistentDisk: REMOTE_SOURCES.photonPersistentDisk,
  portworxVolume: REMOTE_SOURCES.portworxVolume,
  azureDisk: REMOTE_SOURCES.azureDisk,
  storageos: REMOTE_SOURCES.storageos,
  projected: checkProjected,
  scaleIO: REMOTE_SOURCES.scaleIO,
  csi: REMOTE_SOURCES.csi,
  ephemeral: checkEphemeral,
  image: local.checkImage,
};
const ORDER = new Map(Object.keys(RULES).map((field, i) => [field, i]));
const isSourceField = (field: string): field is SourceField => ORDER.has(field);
/** Sources for which Kubernetes' error path differs from the field's name. */
const SPELLINGS: Record<string, string> = { gcePersistentDisk: 'persistentDisk' };
/** The same, for the error about more than one volume type. */
const REFUSED_AS: Record<string, string> = { cephfs: 'cephFS', downwardAPI: 'downwarAPI' };
const ONE_TYPE = 'may not specify more than 1 volume type';

/** Returns the source if exactly one is set, otherwise undefined. */
function onlySourceOf(volume: Input<IVolume>): SourceField | undefined {
  let only: SourceField | undefined;
  for (const field in volume) {
    if (field === 'name' || !isSourceField(field) || volume[field] == null) continue;
    if (only) return undefined;
    only = field;
  }
  return only;
}

function sourcesOf(volume: Input<IVolume>): SourceField[] {
  const fields: SourceField[] = [];
  for (const field in volume) if (isSourceField(field) && volume[field] != null) fields.push(field);
  return fields.length < 2 ? fields : fields.sort((a, b) => ORDER.get(a)! - ORDER.get(b)!);
}

function checkClaimName(errors: Errors, path: Path, podName: string | undefined, volumeName: string | undefined): void {
  if (!podName || !volumeName) return;
  const claim = `${podName}-${volumeName}`;
  for (const message of dns1123Subdomain(claim)) {
    errors.push(invalid(path.child('name'), volumeName, `PVC name ${JSON.stringify(claim)}: ${message}`));
  }
}

function checkSource<Field extends SourceField>(
  errors: Errors,
  path: Path,
  field: Field,
  source: Sources[Field],
): void {
  RULES[field](errors, path.child(SPELLINGS[field] ?? field), source);
}

function checkSources(errors: Errors, path: Path, volume: Input<IVolume>, podName: string | undefined): void {
  const only = onlySourceOf(volume);
  const [first, ...others] = only ? [only] : sourcesOf(volume);
  if (!first) return void errors.push(required(path, 'must specify a volume type'));
  checkSource(errors, path, first, volume[first]!);
  if (first === 'iscsi' && volume.iscsi?.initiatorName && `${volume.name}:${volume.iscsi.targetPortal}`.length > 64) {
    const reason =
      'Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.';
    errors.push(invalid(path.child('name'), volume.name, reason));
  }
  if (first === 'ephemeral') checkClaimName(errors, path, podName, volume.name);
  for (const other of others) errors.push(forbidden(path.child(REFUSED_AS[other] ?? other), ONE_TYPE));
}

const NO_VOLUMES: ReadonlyMap<string, Input<IVolume>> = new Map();

function checkClaimReference(
  errors: Errors,
  path: Path,
  volumes: readonly Input<IVolume>[],
  claim: string,
  podName: string,
): void {
  if (!volumes.some(({ name, ephemeral }) => ephemeral && `${podName}-${name}` === claim)) return;
  const reason = 'must not reference a PVC that gets created for an ephemeral volume';
  errors.push(invalid(path.child('persistentVolumeClaim').child('claimName'), claim, reason));
}

/** Returns the volumes without errors by name; only those can be mounted. `podName` is undefined in templates. */
export function checkVolumes(
  errors: Errors,
  path: Path,
  volumes: readonly Input<IVolume>[] | undefined,
  podName: string | undefined,
): ReadonlyMap<string, Input<IVolume>> {
  if (!volumes?.length) return NO_VOLUMES;
  const valid = new Map<string, Input<IVolume>>();
  for (let i = 0; i < volumes.length; i++) {
    const volume = volumes[i]!;
    const before = errors.length;
    const at = path.index(i);
    checkSources(errors, at, volume, podName);
    if (!volume.name) errors.push(required(at.child('name')));
    else checkLabel(errors, at, 'name', volume.name);
    if (valid.has(volume.name ?? '')) errors.push(duplicate(at.child('name'), volume.name));
    if (errors.length === before) valid.set(volume.name ?? '', volume);
    const claim = volume.persistentVolumeClaim?.claimName;
    if (claim && podName) checkClaimReference(errors, at, volumes, claim, podName);
  }
  return valid;
}
