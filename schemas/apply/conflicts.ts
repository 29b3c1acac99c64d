/** The error for an apply that would change fields owned by other managers. */
import { type StatusCause, StatusError } from '../errors.js';
import { difference, type FieldSet, isEmpty, setOfPath } from './field-set.js';
import { compareElements, fieldElement, formatElement } from './path-element.js';
import { idOf, type ManagedEntry } from './managed-fields.js';

export interface Conflict {
  readonly with: ManagedEntry;
  readonly fields: FieldSet;
}

/** 409 with a cause for each field. */
export class ApplyConflictError extends StatusError {
  constructor(conflicts: readonly Conflict[]) {
    const sorted = [...conflicts].sort((a, b) => (idOf(a.with) < idOf(b.with) ? -1 : 1));
    const summaries = sorted.map((conflict) => ({
      who: describeManager(conflict.with),
      paths: pathsIn(conflict.fields),
    }));
    super(409, 'Conflict', messageOf(summaries), { causes: summaries.flatMap(causesOf) });
  }
}

/** Removes the `allowed` fields from the conflicts. */
export function conflictsExcept(conflicts: readonly Conflict[], allowed: FieldSet): readonly Conflict[] {
  return conflicts
    .map((conflict) => ({ ...conflict, fields: difference(conflict.fields, allowed) }))
    .filter(({ fields }) => !isEmpty(fields));
}

const REPLICAS = setOfPath(fieldElement('spec'), fieldElement('replicas'));

/**
 * Restates conflicts in terms of the applied Scale: its API version and `spec.replicas`, wherever the object stores its
 * replica count.
 */
export const conflictsInScale = (conflicts: readonly Conflict[]): readonly Conflict[] =>
  conflicts.map((conflict) => ({ with: { ...conflict.with, apiVersion: 'autoscaling/v1' }, fields: REPLICAS }));

interface ConflictSummary {
  readonly who: string;
  readonly paths: readonly string[];
}

function messageOf(summaries: readonly ConflictSummary[]): string {
  const count = summaries.reduce((sum, { paths }) => sum + paths.length, 0);
  if (count === 1) return `Apply failed with 1 conflict: conflict with ${summaries[0]!.who}: ${summaries[0]!.paths[0]}`;
  const lines = summaries.flatMap(({ who, paths }) => [`conflicts with ${who}:`, ...paths.map((path) => `- ${path}`)]);
  return `Apply failed with ${count} conflicts: ${lines.join('\n')}`;
}

const causesOf = ({ who, paths }: ConflictSummary): StatusCause[] =>
  paths.map((path) => ({ reason: 'FieldManagerConflict', message: `conflict with ${who}`, field: path }));

function describeManager({ manager, operation, apiVersion, subresource }: ManagedEntry): string {
  const where = subresource === '' ? '' : ` with subresource ${JSON.stringify(subresource)}`;
  return `${JSON.stringify(manager)}${where}${operation === 'Update' ? ` using ${apiVersion}` : ''}`;
}

/** Lists the fields of one level before their children. */
function pathsIn(set: FieldSet, prefix = ''): string[] {
  const elements = [...set.fields.keys()].sort(compareElements);
  const path = (element: string) => prefix + formatElement(element);
  return [
    ...elements.filter((element) => set.fields.get(element)!.isOwn).map(path),
    ...elements.flatMap((element) => pathsIn(set.fields.get(element)!, path(element))),
  ];
}
