/**
 * Validation of a PersistentVolume's source. Most types are the same as in pods, except that Secret references include
 * a namespace.
 */
import type { IPersistentVolumeSpec, ISecretReference } from '../../api/core-v1.js';
import { forbidden, invalid, pushInvalid, required } from '../../meta/field-errors.js';
import { dns1123Label, dns1123Subdomain } from '../../meta/names.js';
import type { Input } from '../input.js';
import { checkCsiDriverName } from '../pod/csi-driver-name.js';
import { checkNoBacksteps, checkRequired, type Errors } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';
import { checkHostPath } from '../pod/pod-volume-local.js';
import { REMOTE_SOURCES } from '../pod/pod-volume-remote.js';

type Spec = Required<Input<IPersistentVolumeSpec>>;
type SourceField = keyof typeof REMOTE_SOURCES | 'hostPath' | 'local';
type Rule<Field extends SourceField> = (errors: Errors, path: Path, source: Spec[Field], name: string) => void;

const withSecretNamespace =
  <Field extends 'cinder' | 'storageos'>(rule: Rule<Field>): Rule<Field> =>
  (errors, path, source, name) => {
    rule(errors, path, source, name);
    if (source.secretRef) checkRequired(errors, path.child('secretRef'), 'namespace', source.secretRef.namespace);
  };

const checkGlusterfs: Rule<'glusterfs'> = (errors, path, source) => {
  const { endpointsNamespace: namespace } = source;
  REMOTE_SOURCES.glusterfs(errors, path, source);
  if (namespace === undefined) return;
  const at = path.child('endpointsNamespace');
  const reason = 'if the endpointnamespace is set, it must be a valid namespace name';
  if (namespace === '') errors.push(invalid(at, namespace, reason));
  else pushInvalid(errors, at, namespace, dns1123Label(namespace));
};

const checkIscsi: Rule<'iscsi'> = (errors, path, source, name) => {
  const { initiatorName, targetPortal = '' } = source;
  REMOTE_SOURCES.iscsi(errors, path, source);
  if (initiatorName === undefined || `${name}:${targetPortal}`.length <= 64) return;
  const reason =
    'Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.';
  errors.push(invalid(path.child('targetportal'), targetPortal, reason));
};

const checkAzureFile: Rule<'azureFile'> = (errors, path, source) => {
  REMOTE_SOURCES.azureFile(errors, path, source);
  if (source.secretNamespace === '') errors.push(required(path.child('secretNamespace')));
};

const checkLocal: Rule<'local'> = (errors, path, source) => {
  if (!source.path) errors.push(required(path.child('path')));
  else checkNoBacksteps(errors, path, 'path', source.path);
};

function checkSecret(errors: Errors, path: Path, { name, namespace }: Input<ISecretReference>): void {
  if (!name) errors.push(required(path.child('name')));
  else pushInvalid(errors, path.child('name'), name, dns1123Subdomain(name));
  if (!namespace) errors.push(required(path.child('namespace')));
  else pushInvalid(errors, path.child('namespace'), namespace, dns1123Label(namespace));
}

const CSI_SECRETS = [
  'controllerPublishSecretRef',
  'controllerExpandSecretRef',
  'nodePublishSecretRef',
  'nodeExpandSecretRef',
] as const;

const checkCsi: Rule<'csi'> = (errors, path, source) => {
  checkCsiDriverName(errors, path.child('driver'), source.driver);
  checkRequired(errors, path, 'volumeHandle', source.volumeHandle);
  for (const field of CSI_SECRETS) if (source[field]) checkSecret(errors, path.child(field), source[field]);
};

/** In the order in which Kubernetes checks them. */
const SOURCES: { readonly [Field in SourceField]: Rule<Field> } = {
  hostPath: checkHostPath,
  gcePersistentDisk: REMOTE_SOURCES.gcePersistentDisk,
  awsElasticBlockStore: REMOTE_SOURCES.awsElasticBlockStore,
  glusterfs: checkGlusterfs,
  flocker: REMOTE_SOURCES.flocker,
  nfs: REMOTE_SOURCES.nfs,
  rbd: REMOTE_SOURCES.rbd,
  quobyte: REMOTE_SOURCES.quobyte,
  cephfs: REMOTE_SOURCES.cephfs,
  iscsi: checkIscsi,
  cinder: withSecretNamespace<'cinder'>(REMOTE_SOURCES.cinder),
  fc: REMOTE_SOURCES.fc,
  flexVolume: REMOTE_SOURCES.flexVolume,
  azureFile: checkAzureFile,
  vsphereVolume: REMOTE_SOURCES.vsphereVolume,
  photonPersistentDisk: REMOTE_SOURCES.photonPersistentDisk,
  portworxVolume: REMOTE_SOURCES.portworxVolume,
  azureDisk: REMOTE_SOURCES.azureDisk,
  scaleIO: REMOTE_SOURCES.scaleIO,
  local: checkLocal,
  storageos: withSecretNamespace<'storageos'>(REMOTE_SOURCES.storageos),
  csi: checkCsi,
};
const SOURCE_FIELDS = Object.keys(SOURCES) as SourceField[];

const sourceFieldsOf = (spec: Input<IPersistentVolumeSpec>) =>
  SOURCE_FIELDS.filter((field) => spec[field] !== undefined);

function checkSource<Field extends SourceField>(
  errors: Errors,
  path: Path,
  field: Field,
  source: Spec[Field],
  name: string,
): void {
  SOURCES[field](errors, path, source, name);
}

/** Sources for which Kubernetes' error path differs from the field's name. */
const SPELLINGS: Readonly<Record<string, string>> = { gcePersistentDisk: 'persistentDisk' };

/** Returns the source fields of a PersistentVolume's spec. */
export function sourceOf(spec: Input<IPersistentVolumeSpec>): Record<string, unknown> {
  return Object.fromEntries(sourceFieldsOf(spec).map((field) => [field, spec[field]]));
}

/** `name` is the volume's name. */
export function checkVolumeSource(errors: Errors, path: Path, spec: Input<IPersistentVolumeSpec>, name: string): void {
  const [first, ...others] = sourceFieldsOf(spec);
  if (!first) return void errors.push(required(path, 'must specify a volume type'));
  checkSource(errors, path.child(SPELLINGS[first] ?? first), first, spec[first]!, name);
  for (const other of others) {
    const at = path.child(other === 'cephfs' ? 'cephFS' : other);
    // Kubernetes allows flexVolume alongside another source.
    if (other === 'flexVolume') checkSource(errors, at, other, spec[other]!, name);
    else errors.push(forbidden(at, 'may not specify more than 1 volume type'));
  }
}
