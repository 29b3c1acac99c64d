/**
 * Release 0.2.0 and earlier recorded fields that the server generates as their creator's. A move to server-side apply
 * hands such fields to the applier, whose next apply would remove them. So writes take them out of managedFields.
 */
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { difference, EMPTY, type FieldSet, isEmpty, setOfPath, union } from '../../../../schemas/apply/field-set.js';
import { lastApplied } from '../../../../schemas/apply/last-applied.js';
import type { ManagedEntry } from '../../../../schemas/apply/managed-fields.js';
import { fieldElement } from '../../../../schemas/apply/path-element.js';

interface GeneratedFields {
  /** An entry that has all of these fields was recorded after the server had generated them. */
  readonly telltale: FieldSet;
  /** Returns the generated fields of the object. */
  fieldsOf(object: KubeObject): FieldSet;
}

const pathOf = (...names: readonly string[]): FieldSet => setOfPath(...names.map(fieldElement));

const CONTROLLER_UID = 'batch.kubernetes.io/controller-uid';
const JOB_LABELS = [CONTROLLER_UID, 'batch.kubernetes.io/job-name', 'controller-uid', 'job-name'];
const TEMPLATE_LABELS = ['spec', 'template', 'metadata', 'labels'];
const NAME_LABEL = pathOf('metadata', 'labels', 'kubernetes.io/metadata.name');
const FINALIZERS = pathOf('spec', 'finalizers');

function generatedLabels(path: readonly string[], labels: object = {}): FieldSet[] {
  const hasOthers = Object.keys(labels).some((name) => !JOB_LABELS.includes(name));
  return [...JOB_LABELS.map((name) => pathOf(...path, name)), hasOthers ? EMPTY : pathOf(...path)];
}

function generatedInJob({ metadata, spec }: KubeObject): FieldSet {
  if (spec.manualSelector) return EMPTY;
  return [
    pathOf('spec', 'selector'),
    ...generatedLabels(TEMPLATE_LABELS, spec.template?.metadata?.labels),
    ...generatedLabels(['metadata', 'labels'], metadata.labels),
  ].reduce(union);
}

function generatedInNamespace(namespace: KubeObject): FieldSet {
  const wasApplied = (lastApplied(namespace) as KubeObject | undefined)?.['spec']?.finalizers !== undefined;
  return !wasApplied && namespace['spec']?.finalizers?.join() === 'kubernetes' ? FINALIZERS : EMPTY;
}

const BY_TYPE: ReadonlyMap<string, GeneratedFields> = new Map([
  ['jobs.batch', { telltale: pathOf(...TEMPLATE_LABELS, CONTROLLER_UID), fieldsOf: generatedInJob }],
  ['namespaces', { telltale: union(FINALIZERS, NAME_LABEL), fieldsOf: generatedInNamespace }],
]);

/**
 * Repairs the Update entries, and that of `applier`, if given. Other appliers may have specified such a field. Returns
 * the same array if there is nothing to repair.
 */
export function withoutGeneratedFields(
  entries: readonly ManagedEntry[],
  object: KubeObject,
  type: string,
  applier?: string,
): readonly ManagedEntry[] {
  const generated = BY_TYPE.get(type);
  if (!generated) return entries;
  const isAffected = ({ manager, operation, subresource, fields }: ManagedEntry): boolean =>
    subresource === '' &&
    (operation === 'Update' || manager === applier) &&
    isEmpty(difference(generated.telltale, fields));
  const unowned = entries.some(isAffected) ? generated.fieldsOf(object) : EMPTY;
  if (isEmpty(unowned)) return entries;
  return entries
    .map((entry) => (isAffected(entry) ? { ...entry, fields: difference(entry.fields, unowned) } : entry))
    .filter(({ fields }) => !isEmpty(fields));
}
