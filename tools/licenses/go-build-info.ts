/** Reads the list of modules that Go 1.18 and later write into an executable, as `go version -m` does. */

export interface GoModule {
  readonly path: string;
  readonly version: string;
  /** The hash of its source, as in go.sum. A module that was replaced by a directory has none. */
  readonly sum?: string;
}

export interface GoBuildInfo {
  /** Such as `1.26.3`. */
  readonly goVersion: string;
  readonly modules: readonly GoModule[];
}

const MAGIC = Buffer.from('\xff Go buildinf:', 'latin1');
const ALIGNMENT = 16;
const FLAGS_OFFSET = 15;
/** The two strings follow the header, each after its length. */
const INLINE_FLAG = 2;
const HEADER_BYTES = 32;
/** Enough for a length of 256 MiB. */
const VARINT_BYTES_MAX = 4;

/** Undefined if the executable has no such list. */
export function readGoBuildInfo(executable: Buffer): GoBuildInfo | undefined {
  for (let at = executable.indexOf(MAGIC); at >= 0; at = executable.indexOf(MAGIC, at + 1)) {
    if (at % ALIGNMENT !== 0 || !((executable[at + FLAGS_OFFSET] ?? 0) & INLINE_FLAG)) continue;
    const version = readString(executable, at + HEADER_BYTES);
    const list = version && readString(executable, version.end);
    const goVersion = version && /^go(\d[\w.]*)/.exec(version.text)?.[1];
    if (goVersion && list) return { goVersion, modules: parseModules(list.text) };
  }
  return undefined;
}

function readString(bytes: Buffer, offset: number): { text: string; end: number } | undefined {
  let length = 0;
  for (const [index, byte] of bytes.subarray(offset, offset + VARINT_BYTES_MAX).entries()) {
    length += (byte & 0x7f) << (7 * index);
    if (byte & 0x80) continue;
    const end = offset + index + 1 + length;
    return end <= bytes.length ? { text: bytes.toString('utf8', end - length, end), end } : undefined;
  }
  return undefined;
}

/** A line that starts with `=>` replaces the module before it, with another module or with a directory. */
function parseModules(text: string): GoModule[] {
  const modules: GoModule[] = [];
  for (const line of text.split('\n')) {
    const [kind, path = '', version = '', sum] = line.split('\t');
    if (kind === '=>' && sum) modules.pop();
    if (kind === 'dep' || (kind === '=>' && sum)) modules.push({ path, version, sum: sum || undefined });
  }
  return modules;
}
