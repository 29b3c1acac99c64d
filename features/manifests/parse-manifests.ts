/** Parses one file of the manifests directory into objects that know their lines. Pure. */
import type { ApiObject } from '../../client/session.js';
import { unpackItems } from '../../client/unpack-items.js';
import { decodeText } from '../../schemas/encoding/yaml/decode-text.js';
import { readDocuments } from '../../schemas/encoding/yaml/read-documents.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import { locateField } from './locate-field.js';

export interface Manifest {
  readonly object: ApiObject;
  readonly file: string;
  /** Formats a message as `FILE:LINE: Kind name: message`, with the line of `field` or of the object. */
  readonly describe: (message: string, field?: string) => string;
}

/** The inventory must fit into one object, together with that of the file's previous version. */
const OBJECTS_MAX = 2_000;
const NAME_LENGTH_MAX = 253;
const SEPARATOR = /^---[ \t]*(?:#.*)?\n/m;
const EMPTY = 'the file is empty; to remove all its objects, leave a comment in it';

/** Throws one line that starts with `FILE:LINE:`. */
export function parseManifests(file: string, bytes: Uint8Array): readonly Manifest[] {
  const text = withPosition(file, 1, () => decodeText(bytes));
  // A failed `COMMAND > FILE` leaves an empty file, which must not prune anything.
  if (text.trim() === '') throw new Error(`${file}:1: ${EMPTY}`);
  const manifests: Manifest[] = [];
  let firstLine = 1;
  for (const document of text.split(SEPARATOR)) {
    for (const manifest of manifestsIn(file, document, firstLine)) manifests.push(manifest);
    if (manifests.length > OBJECTS_MAX)
      throw new Error(`${file}:${firstLine}: the file has more than ${OBJECTS_MAX} objects; split it`);
    firstLine += document.split('\n').length;
  }
  return manifests;
}

/** Converts an error's line, which counts from `firstLine`, to a position in the file. */
function withPosition<T>(file: string, firstLine: number, work: () => T): T {
  try {
    return work();
  } catch (error) {
    const [, line = '1', cause] = /^(?:yaml: )?(?:line (\d+): )?(.*)$/s.exec((error as Error).message)!;
    throw new Error(`${file}:${firstLine + Number(line) - 1}: ${cause}`, { cause: error });
  }
}

/** The parser reports an unclosed quote at the end of the document. This finds the line on which it opens. */
function readOrLocateQuote(document: string) {
  const isUnclosed = (text: string): boolean => {
    try {
      readDocuments(Buffer.from(text));
      return false;
    } catch (error) {
      return (error as Error).message.endsWith('found unexpected end of stream');
    }
  };
  try {
    return readDocuments(Buffer.from(document));
  } catch (error) {
    if (!isUnclosed(document)) throw error;
    const lines = document.split('\n');
    let [closed, open] = [0, lines.length];
    while (open - closed > 1) {
      const middle = (closed + open) >> 1;
      if (isUnclosed(lines.slice(0, middle).join('\n'))) open = middle;
      else closed = middle;
    }
    throw new Error(`line ${open}: a quoted string is not closed`, { cause: error });
  }
}

function manifestsIn(file: string, document: string, firstLine: number): Manifest[] {
  const values = withPosition(file, firstLine, () =>
    readOrLocateQuote(document).map(({ value, duplicates: [duplicate] }) => {
      // kubectl keeps the last value. Here, a forgotten separator would prune the object before it.
      if (duplicate !== undefined) throw new Error(`${duplicate}; is a --- missing?`);
      return value;
    }),
  );
  const position = (field: string) => `${file}:${locateField(document, firstLine, field)}`;
  return values.flatMap((value) => {
    const objects = unpackItems(value, (message) => new Error(`${position('')}: ${message}`));
    const isList = isJsonObject(value) && Array.isArray(value['items']);
    return objects.map((object, at): Manifest => {
      const prefix = isList ? `items[${at}].` : '';
      const problem = findIdentityProblem(object);
      if (problem !== undefined) throw new Error(`${position(`${prefix}metadata`)}: ${problem}`);
      const describe = (message: string, field = '') =>
        `${position(prefix + field)}: ${object.kind} ${object.metadata.name}: ${message}`;
      return { object: withoutServerFields(object), file, describe };
    });
  });
}

function findIdentityProblem({ apiVersion, kind, metadata }: ApiObject): string | undefined {
  const { name, namespace, annotations } = metadata as Readonly<Record<string, unknown>>;
  if (apiVersion.startsWith('kustomize.config.k8s.io/'))
    return 'Kustomize is not run here; save the output of `kubectl kustomize` instead';
  if (name === '' || name === null) return `a ${kind} needs metadata.name`;
  for (const [field, value] of Object.entries({ apiVersion, kind, name, namespace: namespace ?? '' })) {
    if (typeof value !== 'string') return `metadata.${field} must be a string; put it in quotes`;
    if (value.length > NAME_LENGTH_MAX) return `the ${field} is longer than ${NAME_LENGTH_MAX} characters`;
    // A URL would resolve these to the path of another object.
    if (value === '.' || value === '..') return `the ${field} must not be "${value}"`;
  }
  return isJsonObject(annotations ?? {}) ? undefined : 'metadata.annotations must be a map';
}

/** Output of `kubectl get -o yaml` has fields that would make an apply fail. */
function withoutServerFields(object: ApiObject): ApiObject {
  const { uid: _uid, resourceVersion: _version, managedFields: _managers, ...rest } = object.metadata;
  const { creationTimestamp: _created, generation: _generation, ...metadata } = rest;
  return { ...object, metadata };
}
