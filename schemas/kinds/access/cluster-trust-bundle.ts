/** certificates.k8s.io/v1 ClusterTrustBundle: CA certificates that pods can mount. */
import { X509Certificate } from 'node:crypto';
import type { IClusterTrustBundle } from '../../api/certificates-v1.js';
import type { FieldError } from '../../errors.js';
import { IMMUTABLE, invalid, tooLong } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { column, defineKind, NAME_COLUMN } from '../define-kind.js';
import type { DefaultedObject } from '../input.js';
import { SPEC } from '../pod/pod-path.js';
import { checkSignerName, trustBundleNameRule } from '../pod/signer-name.js';
import { hasCaBit, pemBlocks } from './certificate-request.js';

export type ClusterTrustBundle = DefaultedObject<IClusterTrustBundle>;
type PemBlock = ReturnType<typeof pemBlocks>[number];

const BUNDLE = SPEC.child('trustBundle');
const BUNDLE_BYTES_MAX = 1024 * 1024;

function findEntryProblem({ type, hasHeaders, der }: PemBlock): string | undefined {
  if (type !== 'CERTIFICATE') return `has bad block type: ${type}`;
  if (hasHeaders) return 'has PEM block headers';
  try {
    return hasCaBit(new X509Certificate(der).raw) ? undefined : 'does not have the CA bit set';
  } catch {
    return 'does not parse as X.509';
  }
}

function findBundleProblems(bundle: string): string[] {
  const blocks = pemBlocks(bundle);
  if (blocks.length === 0) return ['at least one trust anchor must be provided'];
  const problems = blocks.flatMap((block, i) => {
    const problem = findEntryProblem(block);
    return problem ? [`entry ${i} ${problem}`] : [];
  });
  if (problems.length > 0) return problems;
  const copies = Map.groupBy(blocks.keys(), (i) => blocks[i]!.der.toString('latin1'));
  return [...copies.values()]
    .filter((at) => at.length > 1)
    .map((at) => `duplicate trust anchor (indices [${at.join(' ')}])`);
}

function validateBundle({ spec: { trustBundle = '' } }: ClusterTrustBundle): FieldError[] {
  if (Buffer.byteLength(trustBundle) > BUNDLE_BYTES_MAX) return [tooLong(BUNDLE, '', BUNDLE_BYTES_MAX)];
  return findBundleProblems(trustBundle).map((problem) => invalid(BUNDLE, '<value omitted>', problem));
}

function validate({ metadata, spec: { signerName = '' } }: ClusterTrustBundle): FieldError[] {
  const errors = validateObjectMeta(metadata, { namespaced: false, nameRule: trustBundleNameRule(signerName) });
  if (signerName) checkSignerName(errors, SPEC.child('signerName'), signerName);
  return errors;
}

/** An unchanged bundle is not parsed again. */
function validateUpdate(next: ClusterTrustBundle, { spec: previous }: ClusterTrustBundle): FieldError[] {
  const { signerName = '', trustBundle } = next.spec;
  const errors = trustBundle === previous.trustBundle ? [] : validateBundle(next);
  if (signerName !== (previous.signerName ?? '')) errors.push(invalid(SPEC.child('signerName'), signerName, IMMUTABLE));
  return errors;
}

export const clusterTrustBundle = defineKind<ClusterTrustBundle>({
  group: 'certificates.k8s.io',
  version: 'v1',
  kind: 'ClusterTrustBundle',
  plural: 'clustertrustbundles',
  namespaced: false,
  schema: 'io.k8s.api.certificates.v1.ClusterTrustBundle',
  sinceMinor: 37,
  requiresResourceVersionOnUpdate: true,
  selectableFields: { 'spec.signerName': ({ spec }) => spec?.signerName ?? '' },
  applyDefaults(object) {
    object.spec ??= {};
  },
  validate,
  validateCreate: validateBundle,
  validateUpdate,
  columns: [NAME_COLUMN, column('SignerName', 'The signer whose certificates the bundle verifies.')],
  cells: ({ metadata, spec }) => [metadata.name, spec.signerName || '<none>'],
});
