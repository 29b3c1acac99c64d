/** Configuration files of our own: one document, in which each field is there once. */
import { readDocuments } from './read-documents.js';
import { YamlSyntaxError } from './yaml-error.js';

/**
 * Null for an empty file. In the fields that `texts` names, `yes` and `1.10` are texts as they are written. Throws YamlSyntaxError, whose message is one
 * line.
 */
export function readSettings(file: Uint8Array | string, texts: readonly string[] = []): unknown {
  const [first, ...more] = readDocuments(typeof file === 'string' ? Buffer.from(file) : file, new Set(texts));
  if (more.length > 0) throw new YamlSyntaxError('yaml: the file has more than one document');
  const [duplicate] = first?.duplicates ?? [];
  if (duplicate !== undefined) throw new YamlSyntaxError(`yaml: ${duplicate}`);
  return first?.value ?? null;
}
