/** Computes the result of a server-side apply. */
import { withoutGeneratedFields } from '../../migrations/readers/schemas/apply/generated-fields.js';
import { applyAcrossVersions, applyObject } from '../../schemas/apply/apply-object.js';
import { resetFieldsOf, valuesOf } from '../../schemas/apply/kind-fields.js';
import { parseManagedFields, serializeManagedFields } from '../../schemas/apply/managed-fields.js';
import { toWriterReplicasPath, fromWriterReplicasPath } from '../../schemas/apply/moved-replicas.js';
import { builtInVersions, OtherVersions, type TypeVersions } from '../../schemas/apply/other-versions.js';
import type { ErrorSubject } from '../../schemas/errors.js';
import { scaleAsApplied } from '../../schemas/kinds/custom-scale.js';
import type { KindDefinition, RuleContext } from '../../schemas/kinds/kind.js';
import type { Scale } from '../../schemas/kinds/scale.js';
import type { Patch } from '../../schemas/messages/resource.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { formatTime } from '../../schemas/meta/time.js';
import { writerOf } from '../../schemas/apply/managers.js';
import { checkManagersSize } from './object-size.js';
import { type Change, changeTo, finished } from './update.js';

/**
 * `managers` is the current managedFields list. Throws ApplyConflictError, and the errors of `patchedObject` and of a
 * conversion.
 */
export async function appliedObject(
  message: Patch,
  previous: KubeObject,
  managers: string,
  definition: KindDefinition,
  about: ErrorSubject,
  rules: RuleContext,
  versions: TypeVersions | undefined = builtInVersions(definition),
): Promise<Change> {
  const applied =
    message.target === 'scale'
      ? scaleAsApplied(message.patch as Scale, previous, definition)
      : (message.patch as KubeObject);
  const application = {
    applied,
    writer: writerOf(definition, message.fieldManager, message.target),
    force: message.force === true,
    time: formatTime(rules.nowMs),
    reset: resetFieldsOf(definition, message.target),
  };
  const { writer } = application;
  const applier = message.target === '' ? writer.manager : undefined;
  const before = withoutGeneratedFields(parseManagedFields(managers), previous, definition.type, applier);
  const isScale = message.target === 'scale';
  const here = isScale ? toWriterReplicasPath(before, definition) : before;
  const others = versions && OtherVersions.of(versions, writer, here);
  const { object, entries } = others
    ? await applyAcrossVersions(previous, here, application, valuesOf(definition), others)
    : applyObject(previous, here, application, valuesOf(definition));
  const write = { ...message, target: targetOf(message) };
  const change =
    object === previous
      ? finished(previous, previous, write, definition, rules)
      : changeTo(object, previous, write, previous, definition, about, rules);
  const after = serializeManagedFields(isScale ? fromWriterReplicasPath(entries, definition) : entries);
  checkManagersSize(after, managers);
  return { ...change, managers: after };
}

/** An applied Scale has already been merged into the object, so the write now targets the main resource. */
const targetOf = ({ target }: Patch): Patch['target'] => (target === 'scale' ? '' : target);
