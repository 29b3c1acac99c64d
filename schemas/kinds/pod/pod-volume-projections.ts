/** Validation of projected volumes and generic ephemeral volumes. */
import type {
  IClusterTrustBundleProjection,
  IConfigMapProjection,
  IEphemeralVolumeSource,
  IProjectedVolumeSource,
  IServiceAccountTokenProjection,
  IVolumeProjection,
} from '../../api/core-v1.js';
import { forbidden, invalid, required } from '../../meta/field-errors.js';
import { validateLabelSelector, validateLabels } from '../../meta/label-selector.js';
import type { Input } from '../input.js';
import { ratcheted } from '../ratcheting.js';
import { checkClaimSpec } from './claim-spec.js';
import { CERTIFICATE_PATHS, checkPodCertificate } from './pod-certificate-rules.js';
import { checkFileMode, checkLocalPath, checkRequired, type Errors } from './pod-field-rules.js';
import type { Path } from './pod-path.js';
import { checkDownwardFile, checkKeyToPath } from './pod-volume-local.js';
import { checkSignerName, trustBundleNameRule } from './signer-name.js';

const TOKEN_SECONDS_MIN = 600;
const TOKEN_SECONDS_MAX = 2 ** 32;

function notePath(
  errors: Errors,
  volume: Path,
  seen: Set<string>,
  file: string | undefined,
  shown: string | undefined,
): void {
  if (!file) return;
  if (seen.has(file)) errors.push(invalid(volume, shown, 'conflicting duplicate paths'));
  seen.add(file);
}

function checkKeys(
  errors: Errors,
  volume: Path,
  path: Path,
  source: Input<IConfigMapProjection>,
  seen: Set<string>,
): void {
  checkRequired(errors, path, 'name', source.name);
  source.items?.forEach((item, i) => {
    checkKeyToPath(errors, path.child('items').index(i), item);
    notePath(errors, volume, seen, item.path, source.name ?? '');
  });
}

function checkToken(errors: Errors, volume: Path, path: Path, token: Input<IServiceAccountTokenProjection>): void {
  const seconds = token.expirationSeconds;
  const at = () => path.child('expirationSeconds');
  if (seconds !== undefined && seconds < TOKEN_SECONDS_MIN)
    errors.push(invalid(at(), seconds, 'may not specify a duration less than 10 minutes'));
  if (seconds !== undefined && seconds > TOKEN_SECONDS_MAX)
    errors.push(invalid(at(), seconds, 'may not specify a duration larger than 2^32 seconds'));
  if (!token.path) errors.push(required(volume.child('path')));
  else checkLocalPath(errors, volume, 'path', token.path);
}

function checkTrustBundle(errors: Errors, path: Path, bundle: Input<IClusterTrustBundleProjection>): void {
  const { name, signerName } = bundle;
  if (name !== undefined && signerName !== undefined) {
    errors.push(invalid(path, bundle, 'only one of name and signerName may be used'));
  } else if (name !== undefined) {
    if (name === '') errors.push(required(path.child('name'), 'must be a valid object name'));
    const signer = name.slice(0, Math.max(name.lastIndexOf(':'), 0)).replaceAll(':', '/');
    for (const message of trustBundleNameRule(signer)(name))
      errors.push(invalid(path.child('name'), name, `not a valid clustertrustbundlename: ${message}`));
    if (bundle.labelSelector) {
      const reason = 'labelSelector must be unset if name is specified';
      errors.push(invalid(path.child('labelSelector'), bundle.labelSelector, reason));
    }
  } else if (signerName !== undefined) {
    if (signerName === '') errors.push(required(path.child('signerName'), 'must be a valid signer name'));
    checkSignerName(errors, path.child('signerName'), signerName);
    errors.push(...validateLabelSelector(bundle.labelSelector, String(path.child('labelSelector'))));
  } else {
    errors.push(required(path, 'either name or signerName must be specified'));
  }
  if (!bundle.path) errors.push(required(path.child('path')));
  else checkLocalPath(errors, path, 'path', bundle.path);
}

function checkSource(
  errors: Errors,
  volume: Path,
  path: Path,
  source: Input<IVolumeProjection>,
  seen: Set<string>,
): void {
  const { secret, configMap, downwardAPI, serviceAccountToken, clusterTrustBundle, podCertificate } = source;
  let sources = 0;
  if (secret && ++sources) checkKeys(errors, volume, path.child('secret'), secret, seen);
  if (configMap && ++sources) checkKeys(errors, volume, path.child('configMap'), configMap, seen);
  if (downwardAPI && ++sources) {
    for (const file of downwardAPI.items ?? []) {
      checkDownwardFile(errors, path.child('downwardAPI'), file);
      notePath(errors, volume, seen, file.path, file.path);
    }
  }
  if (serviceAccountToken && ++sources) {
    checkToken(errors, volume, path.child('serviceAccountToken'), serviceAccountToken);
  }
  // The errors of these two sources are ratcheted.
  const newer: Errors = [];
  if (clusterTrustBundle && ++sources) {
    const { path: file = '' } = clusterTrustBundle;
    checkTrustBundle(newer, path.child('clusterTrustBundle'), clusterTrustBundle);
    if (seen.has(file)) newer.push(invalid(volume, file, 'conflicting duplicate paths'));
    seen.add(file);
  }
  if (podCertificate && ++sources) {
    checkPodCertificate(newer, path.child('podCertificate'), podCertificate);
    for (const field of CERTIFICATE_PATHS) notePath(newer, volume, seen, podCertificate[field], podCertificate[field]);
  }
  for (const error of newer) errors.push(ratcheted(error));
  if (sources > 1) errors.push(forbidden(path, 'may not specify more than 1 volume type per source'));
}

export function checkProjected(errors: Errors, path: Path, projected: Input<IProjectedVolumeSource>): void {
  checkFileMode(errors, path, 'defaultMode', projected.defaultMode);
  const seen = new Set<string>();
  const sources = projected.sources ?? [];
  for (let i = 0; i < sources.length; i++) {
    checkSource(errors, path, path.child('sources').index(i), sources[i]!, seen);
  }
}

/** Validates a generic ephemeral volume, whose claim has the lifetime of the pod. */
export function checkEphemeral(
  errors: Errors,
  path: Path,
  { volumeClaimTemplate: template }: Input<IEphemeralVolumeSource>,
): void {
  const at = path.child('volumeClaimTemplate');
  if (!template) return void errors.push(required(at));
  for (const field of Object.keys(template.metadata ?? {})) {
    if (field !== 'labels' && field !== 'annotations') {
      errors.push(forbidden(at.child('metadata').child(field), 'cannot be set'));
    }
  }
  validateLabels(errors, template.metadata?.labels, at.child('metadata').child('labels'));
  checkClaimSpec(errors, at.child('spec'), template.spec ?? {});
}
