/**
 * Helm follows the references in a chart's `values.schema.json` to local files and URLs, and its validation errors quote
 * what it finds. So it may validate only charts whose schemas have no such reference. Anything unusual in the archive
 * counts as one, because Helm might read it differently.
 */
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';

/** Helm's own limit on an unpacked chart. */
const UNPACKED_BYTES_MAX = 100 * 1024 * 1024;
const NESTING_MAX = 8;
const BLOCK = 512;
const SCHEMA_NAME = 'values.schema.json';
const BOM = Buffer.from([0xef, 0xbb, 0xbf]);
const REFERENCES = ['$ref', '$dynamicRef', '$recursiveRef'];
/** The drafts that Helm has built in. */
const DRAFT = /^https?:\/\/json-schema\.org\/(draft-0[467]\/|draft\/(2019-09|2020-12)\/)?schema#?$/;

/** Covers the subcharts too. Never rejects. */
export function areSchemasSelfContained(archive: Buffer): Promise<boolean> {
  return checkArchive(archive, { bytes: UNPACKED_BYTES_MAX }, 0).catch(() => false);
}

async function checkArchive(archive: Buffer, budget: { bytes: number }, depth: number): Promise<boolean> {
  if (depth > NESTING_MAX) return false;
  const tar = await promisify(gunzip)(archive, { maxOutputLength: budget.bytes });
  budget.bytes -= tar.length;
  /** The extended headers of the next file, which may hold its name. */
  let extended = '';
  for (let offset = 0; offset + BLOCK <= tar.length;) {
    const header = tar.toString('latin1', offset, (offset += BLOCK));
    if (header === '\0'.repeat(BLOCK)) continue;
    const [type, digits] = [header[156]!, /^ *([0-7]+)[ \0]*$/.exec(header.slice(124, 136))?.[1]];
    if (digits === undefined || !'05xgL\0'.includes(type)) return false;
    const size = Number.parseInt(digits, 8);
    const raw = tar.subarray(offset, offset + size);
    offset += Math.ceil(size / BLOCK) * BLOCK;
    if ('xgL'.includes(type)) {
      extended += raw.toString('latin1');
      if (/ size=|GNU\.sparse/.test(raw.toString('latin1'))) return false;
      continue;
    }
    // Readers disagree on whether a directory's content is skipped.
    if (size > 0 && type !== '0') return false;
    const content = raw.subarray(raw.subarray(0, BOM.length).equals(BOM) ? BOM.length : 0);
    const isGzip = content[0] === 0x1f && content[1] === 0x8b;
    const names = extended + header;
    extended = '';
    if (isGzip && names.includes('.tgz') && !(await checkArchive(content, budget, depth + 1))) return false;
    if (size > 0 && names.includes(SCHEMA_NAME) && !isSelfContained(content.toString())) return false;
  }
  return true;
}

/** Throws SyntaxError. */
function isSelfContained(schema: string): boolean {
  let isLocal = true;
  JSON.parse(schema, (key, value: unknown) => {
    if (typeof value !== 'string') return value;
    if (REFERENCES.includes(key) ? !value.startsWith('#') : key === '$schema' && !DRAFT.test(value)) isLocal = false;
    return value;
  });
  return isLocal;
}
