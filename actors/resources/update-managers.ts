/** Computes managedFields after an update or a patch other than an apply. */
import type { ResourceContext } from '../../runtime/host/resource-host.js';
import type { Changes } from '../../schemas/apply/changes.js';
import { parseManagedFields, readClientManagedFields } from '../../schemas/apply/managed-fields.js';
import { managedFieldsForUpdate } from '../../schemas/apply/managers.js';
import { builtInVersions, OtherVersions } from '../../schemas/apply/other-versions.js';
import type { Writer } from '../../schemas/apply/update-ownership.js';
import { StatusError } from '../../schemas/errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Change } from './update.js';

/** `before` is the stored list. Synchronous unless the object must be converted. */
export function managersAfterUpdate(
  { object, base = object, requested = object, sentManagers }: Change,
  before: string,
  { writer, time }: { readonly writer: Writer; readonly time: string },
  definition: KindDefinition,
  versions: ResourceContext['versions'] = builtInVersions(definition),
): string | Promise<string> {
  const compute = (elsewhere?: ReadonlyMap<string, Changes>): string =>
    managedFieldsForUpdate(base, requested, before, sentManagers, definition, writer, time, elsewhere);
  if (!versions) return compute();
  const sent = (Array.isArray(sentManagers) && readClientManagedFields(sentManagers)) || [];
  const others = OtherVersions.of(versions, writer, [...parseManagedFields(before), ...sent]);
  if (!others) return compute();
  // As in Kubernetes, an update does not fail because a webhook cannot convert to another manager's version.
  return others.changesBetween(base, requested).then(compute, (error: unknown) => {
    if (error instanceof StatusError) return compute();
    throw error;
  });
}
