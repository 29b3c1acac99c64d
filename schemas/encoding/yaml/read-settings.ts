/** Reads Troupe's own configuration files: a single document without duplicate fields. */
import { readDocuments } from './read-documents.js';
import { YamlSyntaxError } from './yaml-error.js';

/**
 * Returns null for an empty file. In the fields named in `texts`, values such as `yes` and `1.10` stay strings. Throws
 * YamlSyntaxError with a one-line message.
 */
export function readSettings(file: Uint8Array | string, texts: readonly string[] = []): unknown {
  const [first, ...more] = readDocuments(typeof file === 'string' ? Buffer.from(file) : file, new Set(texts));
  if (more.length > 0) throw new YamlSyntaxError('yaml: the file has more than one document');
  const [duplicate] = first?.duplicates ?? [];
  if (duplicate !== undefined) throw new YamlSyntaxError(`yaml: ${duplicate}`);
  return first?.value ?? null;
}
