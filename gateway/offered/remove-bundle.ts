/** Removes what earlier requests have stored of a bundle that is now disabled. */
import { CRD_TYPE } from '../../schemas/custom/definition.js';
import type { Bundle } from './bundles.js';
import type { OfferedTypesDependencies } from './offered-types.js';
import { bundledDefinition, unusedDefinition } from './takeover.js';

/**
 * Deletes the bundle's CRDs, unless one of them has objects or was written by a user. Returns the names of Troupe's
 * CRDs that remain. `isExclusive` promises that no object can be created meanwhile; without it, nothing is deleted.
 */
export async function removeUnusedBundle(
  deps: OfferedTypesDependencies,
  bundle: Bundle,
  isExclusive: boolean,
): Promise<readonly string[]> {
  const types = bundle.names
    .map(({ metadata }) => metadata.name)
    .filter((type) => deps.catalog.customType(type)?.isTerminating === false);
  const isRemovable =
    isExclusive && (await Promise.all(types.map((type) => unusedDefinition(deps, type)))).every(Boolean);
  if (isRemovable) await Promise.all(types.map((type) => deps.client.delete(CRD_TYPE, type)));
  const remaining = await Promise.all(types.map((type) => bundledDefinition(deps, type)));
  return remaining.flatMap((definition) => definition?.metadata.name ?? []);
}
