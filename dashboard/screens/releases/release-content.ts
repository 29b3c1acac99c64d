/** Turns a revision's payload into text, into its objects, and into its differences from another revision. */
import { parse } from 'yaml';
import { yamlText } from '../../../schemas/openapi/yaml-text.js';
import { ApiError } from '../../api/api-error.js';
import type { ReleasePayload } from './release-payload.js';

export interface ManifestObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  /** Undefined where the chart leaves it to Helm. */
  readonly namespace: string | undefined;
}

export interface Change {
  readonly title: string;
  readonly kind: 'Added' | 'Changed' | 'Removed';
  readonly before: string;
  readonly after: string;
}

/** Longer texts would freeze the tab while they are formatted, parsed or laid out. */
const TEXT_LENGTH_MAX = 1_000_000;
const HEAD_LENGTH_MAX = 20_000;
const FIELDS_MAX = 500;
const OBJECTS_MAX = 2_000;

const tooLarge = (): ApiError =>
  new ApiError({ code: 422, message: 'This is too large for the dashboard. Read it with `helm get`.' });

export function boundedText(text: string): string {
  if (text.length > TEXT_LENGTH_MAX) throw tooLarge();
  return text;
}

/** Empty if there are no values. */
export function valuesText(values: unknown): string {
  try {
    return ['{}', 'null'].includes(boundedText(JSON.stringify(values ?? null))) ? '' : boundedText(yamlText(values));
  } catch {
    throw tooLarge(); // Also for values that are nested too deeply.
  }
}

/** Only the fields that identify the object are parsed, because a CRD can have megabytes. */
function headOf(document: string): string {
  const fields = document
    .split(/^(?=[^\s#])/m, FIELDS_MAX)
    .filter((field) => /^(apiVersion|kind|metadata):/.test(field));
  return (fields.join('') || document).slice(0, HEAD_LENGTH_MAX);
}

function identify(text: string): ManifestObject | undefined {
  try {
    const { apiVersion, kind, metadata } = parse(text, { schema: 'failsafe', uniqueKeys: false, logLevel: 'silent' });
    const { name, namespace } = metadata;
    if (![apiVersion, kind, name].every((field) => typeof field === 'string')) return undefined;
    return { apiVersion, kind, name, namespace: (typeof namespace === 'string' && namespace) || undefined };
  } catch {
    return undefined;
  }
}

interface ManifestDocument {
  readonly object: ManifestObject | undefined;
  readonly text: string;
}

/** A failed rollback's manifest also has the previous revision's objects, so that Helm can delete them. Its own follow. */
function withoutEarlierVersions(documents: readonly ManifestDocument[]): ManifestDocument[] {
  const idOf = ({ object }: ManifestDocument, at: number): string | number =>
    object ? JSON.stringify([object.apiVersion.split('/').at(-2), object.kind, object.namespace, object.name]) : at;
  return [...new Map(documents.map((document, at) => [idOf(document, at), document])).values()];
}

function documentsOf(manifest: string): ManifestDocument[] {
  const documents = manifest.split(/^---[ \t]*$/m, OBJECTS_MAX + 2).filter((text) => text.trim() !== '');
  if (documents.length > OBJECTS_MAX) throw tooLarge();
  const heads = documents.map(headOf);
  boundedText(heads.join(''));
  const identified = documents.map((text, at) => ({
    object: identify(heads[at]!),
    text: `${text.replace(/^\n/, '').trimEnd()}\n`,
  }));
  return withoutEarlierVersions(identified);
}

export const objectsOf = ({ manifest }: ReleasePayload): ManifestObject[] =>
  documentsOf(manifest).flatMap(({ object }) => object ?? []);

function textsByTitle({ values, manifest }: ReleasePayload): Map<string, string> {
  const texts = new Map([['Values', valuesText(values)]]);
  for (const { object, text } of documentsOf(manifest)) {
    const title = object ? `${object.kind} ${object.name}` : 'Other documents';
    texts.set(title, (texts.get(title) ?? '') + text);
  }
  return texts;
}

/** The supplied values and each object, where they differ. Comparing by object keeps the diff of a large chart small. */
export function changesBetween(from: ReleasePayload, to: ReleasePayload): Change[] {
  const [left, right] = [textsByTitle(from), textsByTitle(to)];
  return [...new Set([...right.keys(), ...left.keys()])].flatMap((title): Change[] => {
    const [before, after] = [left.get(title), right.get(title)];
    if (before === after) return [];
    const kind = before === undefined ? 'Added' : after === undefined ? 'Removed' : 'Changed';
    return [{ title, kind, before: before ?? '', after: after ?? '' }];
  });
}
