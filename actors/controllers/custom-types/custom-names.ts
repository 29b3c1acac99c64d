/** Checks a CustomResourceDefinition's names for conflicts with other definitions in its group. Pure. */
import type { CustomResourceDefinition, DefinitionNames } from '../../../schemas/custom/definition.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { Condition } from '../../../schemas/meta/object.js';

export interface NamesVerdict {
  readonly acceptedNames: DefinitionNames;
  /** The NamesAccepted condition. */
  readonly condition: Condition;
}

const noNames: DefinitionNames = { plural: '', kind: '' };

/** `others` are the accepted names of the group's other definitions. A conflicting name keeps its previous value. */
export function checkNameConflicts(
  { spec, status }: CustomResourceDefinition,
  others: readonly DefinitionNames[],
): NamesVerdict {
  const { names } = spec;
  const before = status?.acceptedNames ?? noNames;
  const resources = new Set(
    others.flatMap(({ plural, singular, shortNames = [] }) => [plural, singular, ...shortNames]),
  );
  const kinds = new Set(others.flatMap(({ kind, listKind }) => [kind, listKind]));
  const taken = (name: string | undefined, own: string | undefined, used: ReadonlySet<string | undefined>) =>
    name && name !== own && used.has(name) ? `${JSON.stringify(name)} is already in use` : undefined;
  const shortNames = (names.shortNames ?? [])
    .filter((name) => !before.shortNames?.includes(name))
    .map((name) => taken(name, undefined, resources))
    .filter((reason) => reason !== undefined);
  const rejections = {
    plural: taken(names.plural, before.plural, resources),
    singular: taken(names.singular, before.singular, resources),
    shortNames: shortNames.length > 1 ? `[${shortNames.join(', ')}]` : shortNames[0],
    kind: taken(names.kind, before.kind, kinds),
    listKind: taken(names.listKind, before.listKind, kinds),
  };
  const refused = Object.entries(rejections).filter(([, reason]) => reason !== undefined);
  const kept = Object.fromEntries(refused.map(([field]) => [field, before[field as keyof DefinitionNames]]));
  const last = refused.at(-1);
  return {
    acceptedNames: withoutAbsent({ ...names, ...kept }),
    condition: last
      ? { type: 'NamesAccepted', status: 'False', reason: `${pascal(last[0])}Conflict`, message: last[1]! }
      : { type: 'NamesAccepted', status: 'True', reason: 'NoConflicts', message: 'no conflicts found' },
  };
}

/** Whether the requested names are already the accepted ones. */
export function areNamesAccepted({ spec, status }: CustomResourceDefinition): boolean {
  return deepEqual(spec.names, status?.acceptedNames);
}

const pascal = (name: string): string => name[0]!.toUpperCase() + name.slice(1);

/** Drops undefined fields. `plural` and `kind` are always defined. */
function withoutAbsent(names: DefinitionNames): DefinitionNames {
  return Object.fromEntries(Object.entries(names).filter(([, value]) => value !== undefined)) as never;
}
