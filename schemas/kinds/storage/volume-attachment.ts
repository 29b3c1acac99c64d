/** storage.k8s.io/v1 VolumeAttachment: a request to attach a volume to a node, and its status. */
import type {
  IVolumeAttachment,
  IVolumeAttachmentSource,
  IVolumeAttachmentStatus,
  IVolumeError,
} from '../../api/storage-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { forbidden, IMMUTABLE, invalid, pushInvalid, required, tooLong } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain, rangeMessage } from '../../meta/names.js';
import type { Input, InputObject } from '../input.js';
import { checkCsiDriverName } from '../pod/csi-driver-name.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS } from '../define-kind.js';
import { checkInlineVolumeSpec } from './persistent-volume-spec.js';
import { type Errors, INT32_MAX } from '../pod/pod-field-rules.js';
import { SPEC, STATUS } from '../pod/pod-path.js';
import { defaultVolumeSource } from '../pod/pod-volume-defaults.js';
import { STATUS_SUBRESOURCE_RULES } from '../status-subresource-rules.js';
import { withObjectErrorsFirst } from '../update-order.js';

type VolumeAttachmentInput = InputObject<IVolumeAttachment>;

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
const SOURCE = SPEC.child('source');
const METADATA_BYTES_MAX = 256 * 1024;
const MESSAGE_BYTES_MAX = 1024;

function checkSource(
  errors: Errors,
  { inlineVolumeSpec: inline, persistentVolumeName: name }: Input<IVolumeAttachmentSource>,
): void {
  const reason = 'must specify exactly one of inlineVolumeSpec and persistentVolumeName';
  if (inline && name !== undefined) errors.push(forbidden(SOURCE, reason));
  else if (inline) checkInlineVolumeSpec(errors, SOURCE.child('inlineVolumeSpec'), inline);
  else if (name === undefined) errors.push(required(SOURCE, reason));
  else if (name === '') {
    errors.push(required(SOURCE.child('persistentVolumeName'), 'must specify non empty persistentVolumeName'));
  }
}

function checkError(errors: Errors, field: string, error: Input<IVolumeError> | undefined): void {
  const { message = '', errorCode } = error ?? {};
  const path = STATUS.child(field);
  // Kubernetes' message names the wrong limit.
  if (message.length > MESSAGE_BYTES_MAX) errors.push(tooLong(path.child('message'), '', MESSAGE_BYTES_MAX));
  if (errorCode !== undefined && errorCode < 0)
    errors.push(invalid(path.child('errorCode'), errorCode, rangeMessage(0, INT32_MAX)));
}

function checkStatus(
  errors: Errors,
  { attachmentMetadata = {}, attachError, detachError }: Input<IVolumeAttachmentStatus>,
): void {
  let bytesTotal = 0;
  for (const [key, value] of Object.entries<string>(attachmentMetadata)) {
    bytesTotal += Buffer.byteLength(key) + Buffer.byteLength(value);
  }
  if (bytesTotal > METADATA_BYTES_MAX) {
    errors.push(tooLong(STATUS.child('attachmentMetadata'), '', METADATA_BYTES_MAX));
  }
  checkError(errors, 'attachError', attachError);
  checkError(errors, 'detachError', detachError);
}

/** Kubernetes words this field's error for a name that may have capitals. */
const inAnyCase = (message: string): string =>
  message.replace('a lowercase', 'an').replace('lower case ', '').replace("'example", "'Example");

function validate({ metadata, spec = {}, status = {} }: VolumeAttachmentInput): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { attacher, nodeName = '', source = {} } = spec;
  const { persistentVolumeName: name } = source;
  checkCsiDriverName(errors, SPEC.child('attacher'), attacher, inAnyCase);
  checkSource(errors, source);
  pushInvalid(errors, SPEC.child('nodeName'), nodeName, dns1123Subdomain(nodeName));
  checkStatus(errors, status);
  if (name !== undefined) pushInvalid(errors, SOURCE.child('persistentVolumeName'), name, dns1123Subdomain(name));
  return errors;
}

const validateChange = (next: VolumeAttachmentInput, previous: VolumeAttachmentInput): FieldError[] =>
  deepEqual(next.spec, previous.spec) ? [] : [invalid(SPEC, next.spec, IMMUTABLE)];

export const volumeAttachment = defineKind<VolumeAttachmentInput>({
  group: 'storage.k8s.io',
  version: 'v1',
  kind: 'VolumeAttachment',
  plural: 'volumeattachments',
  namespaced: false,
  subresources: [{ name: 'status', kind: 'VolumeAttachment', verbs: STATUS_VERBS }],
  schema: 'io.k8s.api.storage.v1.VolumeAttachment',
  requiresResourceVersionOnUpdate: true,
  applyDefaults({ spec }) {
    const inline = spec?.source?.inlineVolumeSpec;
    if (inline) defaultVolumeSource(inline);
  },
  prepareForCreate(object) {
    object.status = { attached: false };
  },
  prepareForUpdate: STATUS_SUBRESOURCE_RULES.prepareForUpdate,
  prepareForStatusUpdate(next, previous) {
    STATUS_SUBRESOURCE_RULES.prepareForStatusUpdate(next, previous);
    next.metadata = { ...previous.metadata };
  },
  validate,
  validateUpdate: withObjectErrorsFirst(validate, validateChange),
  validateStatusUpdate: validate,
  columns: [
    NAME_COLUMN,
    { ...column('Attacher', 'The driver that attaches the volume.'), format: 'name' },
    column('PV', 'The volume.'),
    column('Node', 'The node to attach the volume to.'),
    column('Attached', 'Whether the volume is attached.', 'boolean'),
    AGE_COLUMN,
  ],
  cells: ({ metadata, spec = {}, status = {} }, nowMs) => [
    metadata.name,
    spec.attacher ?? '',
    spec.source?.persistentVolumeName ?? '',
    spec.nodeName ?? '',
    status.attached ?? false,
    ageCell({ metadata }, nowMs),
  ],
});
