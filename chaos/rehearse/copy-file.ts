/** The file of `rehearse save`. Its checksum covers the data, not the encoding or the white space. */
import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { decodeText } from '../../schemas/encoding/yaml/decode-text.js';
import type { ClusterCopy } from '../../simulator/rehearsal/model/cluster-copy.js';
import { checkSize } from './take-copy.js';

const FORMAT = 'troupe-rehearsal/2';
/** Several times the size of the largest cluster that can be rehearsed. */
const FILE_MB_MAX = 256;

const checksumOf = (copy: unknown): string => createHash('sha256').update(JSON.stringify(copy)).digest('hex');

export const formatCopy = (copy: ClusterCopy): string =>
  `${JSON.stringify({ format: FORMAT, sha256: checksumOf(copy), copy })}\n`;

/** Throws a one-line Error if the file is unreadable, damaged or too large. */
export function readCopy(file: string): ClusterCopy {
  const refuse = (cause: string) => new Error(`${file} ${cause}. Save a copy with \`troupe chaos rehearse save\``);
  const stat = statSync(file, { throwIfNoEntry: false });
  if (!stat?.isFile()) throw refuse(stat ? 'is not a file' : 'does not exist');
  if (stat.size > FILE_MB_MAX * 2 ** 20) throw refuse(`is larger than ${FILE_MB_MAX} MiB`);
  const bytes = readFileSync(file);
  let saved: { format?: unknown; sha256?: unknown; copy?: ClusterCopy } | null;
  try {
    saved = JSON.parse(decodeText(bytes).trimStart()) as typeof saved;
  } catch {
    throw refuse('is truncated or is not JSON');
  }
  if (saved?.format !== FORMAT) throw refuse(`does not have the format ${FORMAT}`);
  if (!saved.copy || saved.sha256 !== checksumOf(saved.copy)) throw refuse('is damaged: its checksum does not match');
  checkSize(saved.copy.objects);
  return saved.copy;
}
