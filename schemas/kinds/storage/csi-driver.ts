/** storage.k8s.io/v1 CSIDriver: the capabilities and requirements of a CSI driver. */
import type { ICSIDriver, ITokenRequest } from '../../api/storage-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { duplicate, IMMUTABLE, invalid, notSupported } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import type { DefaultedObject, Input, InputObject } from '../input.js';
import type { Errors } from '../pod/pod-field-rules.js';
import { SPEC } from '../pod/pod-path.js';
import { withObjectErrorsFirst } from '../update-order.js';

type CsiDriverInput = DefaultedObject<ICSIDriver>;

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
const FS_GROUP_POLICIES: readonly string[] = ['File', 'None', 'ReadWriteOnceWithFSType'];
const MODES: readonly string[] = ['Persistent', 'Ephemeral'];
const TOKEN_SECONDS_MIN = 600;
const TOKEN_SECONDS_MAX = 2 ** 32;
const UPDATE_SECONDS_MIN = 10;

function applyDefaults(object: InputObject<ICSIDriver>): void {
  const spec = (object.spec ??= {});
  spec.attachRequired ??= true;
  spec.podInfoOnMount ??= false;
  spec.storageCapacity ??= false;
  spec.fsGroupPolicy ??= 'ReadWriteOnceWithFSType';
  if (!spec.volumeLifecycleModes?.length) spec.volumeLifecycleModes = ['Persistent'];
  spec.requiresRepublish ??= false;
  spec.seLinuxMount ??= false;
  // A stored spec may lack this default, and may be shared, so it is copied.
  if (spec.preventPodSchedulingIfMissing === undefined) object.spec = { ...spec, preventPodSchedulingIfMissing: false };
}

function checkTokens(errors: Errors, requests: readonly Input<ITokenRequest>[]): void {
  const audiences = new Set<string>();
  requests.forEach(({ audience = '', expirationSeconds: seconds }, i) => {
    const path = SPEC.child('tokenRequests').index(i);
    const at = path.child('expirationSeconds');
    if (audiences.has(audience)) return void errors.push(duplicate(path.child('audience'), audience));
    audiences.add(audience);
    if (seconds !== undefined && seconds < TOKEN_SECONDS_MIN) {
      errors.push(invalid(at, seconds, 'may not specify a duration less than 10 minutes'));
    }
    if (seconds !== undefined && seconds > TOKEN_SECONDS_MAX) {
      errors.push(invalid(at, seconds, 'may not specify a duration larger than 2^32 seconds'));
    }
  });
}

function validate({ metadata, spec }: CsiDriverInput): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { fsGroupPolicy = '', tokenRequests = [], serviceAccountTokenInSecrets: inSecrets } = spec;
  const { nodeAllocatableUpdatePeriodSeconds: period } = spec;
  if (!FS_GROUP_POLICIES.includes(fsGroupPolicy)) {
    errors.push(notSupported(SPEC.child('fsGroupPolicy'), fsGroupPolicy, FS_GROUP_POLICIES));
  }
  checkTokens(errors, tokenRequests);
  for (const mode of spec.volumeLifecycleModes ?? []) {
    if (!MODES.includes(mode)) errors.push(notSupported(SPEC.child('volumeLifecycleModes'), mode, MODES));
  }
  if (period !== undefined && period < UPDATE_SECONDS_MIN) {
    const reason = `must be greater than or equal to ${UPDATE_SECONDS_MIN} seconds`;
    errors.push(invalid(SPEC.child('nodeAllocatableUpdatePeriodSeconds'), period, reason));
  }
  if (inSecrets !== undefined && tokenRequests.length === 0) {
    const reason = 'serviceAccountTokenInSecrets is set but no tokenRequests are specified';
    errors.push(invalid(SPEC.child('serviceAccountTokenInSecrets'), inSecrets, reason));
  }
  return errors;
}

/** The immutable fields, keyed by their names in Kubernetes' messages. */
const IMMUTABLE_FIELDS = { attachedRequired: 'attachRequired', volumeLifecycleModes: 'volumeLifecycleModes' } as const;

const validateChange = ({ spec: next }: CsiDriverInput, { spec: previous }: CsiDriverInput): FieldError[] =>
  Object.entries(IMMUTABLE_FIELDS)
    .filter(([, field]) => !deepEqual(next[field], previous[field]))
    .map(([shown, field]) => invalid(SPEC.child(shown), next[field], IMMUTABLE));

const RECOMMENDED =
  'spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of tokens in volume attributes';

export const csiDriver = defineKind<CsiDriverInput>({
  group: 'storage.k8s.io',
  version: 'v1',
  kind: 'CSIDriver',
  plural: 'csidrivers',
  namespaced: false,
  schema: 'io.k8s.api.storage.v1.CSIDriver',
  hasGeneration: true,
  requiresResourceVersionOnUpdate: true,
  applyDefaults,
  prepareForCreate(object) {
    object.metadata.generation = undefined; // The generation starts with the first update.
  },
  validate,
  validateUpdate: withObjectErrorsFirst(validate, validateChange),
  warningsOf({ spec }, previous) {
    const { tokenRequests = [], serviceAccountTokenInSecrets } = spec;
    if (tokenRequests.length === 0 || serviceAccountTokenInSecrets !== undefined) return [];
    return deepEqual(tokenRequests, previous?.spec.tokenRequests) ? [] : [RECOMMENDED];
  },
  columns: [
    NAME_COLUMN,
    column('AttachRequired', 'Whether volumes are attached to nodes before they are mounted.', 'boolean'),
    column('PodInfoOnMount', 'Whether the driver receives pod information on mount.', 'boolean'),
    column('StorageCapacity', 'Whether the scheduler considers the available storage capacity.', 'boolean'),
    column('TokenRequests', 'Audiences of the tokens that the driver gets.'),
    column('RequiresRepublish', 'Whether mounted volumes are republished periodically.', 'boolean'),
    column('Modes', 'The volume lifecycle modes that the driver supports.'),
    AGE_COLUMN,
  ],
  cells: ({ metadata, spec }, nowMs) => [
    metadata.name,
    spec.attachRequired ?? true,
    spec.podInfoOnMount ?? false,
    spec.storageCapacity ?? false,
    spec.tokenRequests?.map(({ audience = '' }) => audience).join(',') ?? '<unset>',
    spec.requiresRepublish ?? false,
    spec.volumeLifecycleModes?.join(',') || '<none>',
    ageCell({ metadata }, nowMs),
  ],
});
