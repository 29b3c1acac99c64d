/** storage.k8s.io/v1 StorageClass. */
import type { IStorageClass } from '../../api/storage-v1.js';
import type { ITopologySelectorTerm } from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { duplicate, IMMUTABLE, invalid, notSupported, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject, StorageClass } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';
import type { Input, InputObject } from '../input.js';
import { isMarked, newestDefault } from '../newest-default.js';
import { nodeLabelDeprecation } from '../pod/node-label-warnings.js';
import { checkQualifiedName, type Errors } from '../pod/pod-field-rules.js';
import { Path } from '../pod/pod-path.js';
import { checkParameters, checkProvisioner } from './provisioner-rules.js';
import { withObjectErrorsFirst } from '../update-order.js';

type StorageClassInput = InputObject<IStorageClass>;

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
const TOPOLOGIES = Path.of('allowedTopologies');
/** The annotation that marks the default class if it is "true". */
export const DEFAULT_MARK = 'storageclass.kubernetes.io/is-default-class';
const DEFAULT_MARKS = [DEFAULT_MARK, 'storageclass.beta.kubernetes.io/is-default-class'];

/** Whether the class is marked as the default for claims that specify none. */
export const isDefaultClass = (object: Pick<KubeObject, 'metadata'>): boolean => isMarked(object, DEFAULT_MARKS);

/** Whether claims of this class are bound only after the scheduler has chosen a node for a pod that uses them. */
export const waitsForConsumer = (storageClass: StorageClass | undefined): boolean =>
  storageClass?.volumeBindingMode === 'WaitForFirstConsumer';

/** Returns the newest class that is marked as the default. */
export const defaultClassOf = (classes: readonly StorageClass[]): StorageClass | undefined =>
  newestDefault(classes, DEFAULT_MARKS);

function checkTerm(errors: Errors, path: Path, { matchLabelExpressions = [] }: Input<ITopologySelectorTerm>): void {
  const keys = new Set<string>();
  matchLabelExpressions.forEach(({ key = '', values = [] }, i) => {
    const at = path.child('matchLabelExpressions').index(i);
    if (values.length === 0) errors.push(required(at.child('values')));
    values.forEach((value: string, k: number) => {
      if (values.indexOf(value) < k) errors.push(duplicate(at.child('values').index(k), value));
    });
    checkQualifiedName(errors, () => at.child('key'), key);
    if (keys.has(key)) errors.push(duplicate(at.child('key'), key));
    keys.add(key);
  });
}

/** Normalizes a term, so that terms can be compared regardless of order. */
const normalizeTerm = ({ matchLabelExpressions = [] }: Input<ITopologySelectorTerm>): object =>
  Object.fromEntries(matchLabelExpressions.map(({ key = '', values = [] }) => [key, values.toSorted()]));

function checkTopologies(errors: Errors, terms: readonly Input<ITopologySelectorTerm>[]): void {
  const meanings = terms.map(normalizeTerm);
  terms.forEach((term, i) => {
    checkTerm(errors, TOPOLOGIES.index(i), term);
    const same = meanings.slice(0, i).filter((other) => deepEqual(other, meanings[i])).length;
    // Kubernetes also compares each term with one empty term per list entry.
    const times = same + (term.matchLabelExpressions?.length ? 0 : terms.length);
    for (let n = 0; n < times; n++) errors.push(duplicate(TOPOLOGIES.index(i).child('matchLabelExpressions'), ''));
  });
}

function validate({ metadata, ...object }: StorageClassInput): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  const { reclaimPolicy, volumeBindingMode: mode } = object;
  checkProvisioner(errors, 'provisioner', object.provisioner);
  checkParameters(errors, object.parameters);
  if (reclaimPolicy && reclaimPolicy !== 'Delete' && reclaimPolicy !== 'Retain') {
    errors.push(notSupported('reclaimPolicy', reclaimPolicy, ['Delete', 'Retain']));
  }
  if (mode !== 'Immediate' && mode !== 'WaitForFirstConsumer') {
    errors.push(notSupported('volumeBindingMode', mode, ['Immediate', 'WaitForFirstConsumer']));
  }
  checkTopologies(errors, object.allowedTopologies ?? []);
  return errors;
}

const IMMUTABLE_FIELDS = ['parameters', 'provisioner', 'reclaimPolicy', 'volumeBindingMode'] as const;

const validateChange = (next: StorageClassInput, previous: StorageClassInput): FieldError[] =>
  IMMUTABLE_FIELDS.filter((field) => !deepEqual(next[field], previous[field])).map((field) =>
    invalid(field, next[field], IMMUTABLE),
  );

function warningsOf({ allowedTopologies = [] }: StorageClassInput): string[] {
  return allowedTopologies.flatMap(({ matchLabelExpressions = [] }, i) =>
    matchLabelExpressions.flatMap(({ key = '' }, k) => {
      const deprecation = nodeLabelDeprecation(key);
      const at = TOPOLOGIES.index(i).child('matchLabelExpressions').index(k).child('key');
      return deprecation ? [`${at}: ${deprecation}`] : [];
    }),
  );
}

export const storageClass = defineKind<StorageClassInput>({
  group: 'storage.k8s.io',
  version: 'v1',
  kind: 'StorageClass',
  plural: 'storageclasses',
  shortNames: ['sc'],
  namespaced: false,
  schema: 'io.k8s.api.storage.v1.StorageClass',
  applyDefaults(object) {
    object.reclaimPolicy ??= 'Delete';
    object.volumeBindingMode ??= 'Immediate';
  },
  validate,
  validateUpdate: withObjectErrorsFirst(validate, validateChange),
  warningsOf,
  columns: [
    NAME_COLUMN,
    column('Provisioner', 'The provisioner that creates the volumes.'),
    column('ReclaimPolicy', 'What happens to a volume when its claim is deleted.'),
    column('VolumeBindingMode', 'When a claim is bound to a volume.'),
    column('AllowVolumeExpansion', 'Whether the volumes can be expanded.'),
    AGE_COLUMN,
  ],
  cells: ({ metadata, ...object }, nowMs) => {
    return [
      isDefaultClass({ metadata }) ? `${metadata.name} (default)` : metadata.name,
      object.provisioner ?? '',
      object.reclaimPolicy ?? 'Delete',
      object.volumeBindingMode ?? 'Immediate',
      object.allowVolumeExpansion ?? false,
      ageCell({ metadata }, nowMs),
    ];
  },
});
