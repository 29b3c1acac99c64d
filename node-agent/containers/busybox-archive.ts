/** Builds an image's file system from the machine's static busybox. */
import { readFile } from 'node:fs/promises';
import { runProgram } from '../../runtime/programs/run-program.js';
import { type TarEntry, tarArchive } from './tar-archive.js';

export interface BusyboxOptions {
  /** The path of the static busybox. Defaults to `/bin/busybox` (Debian's busybox-static). */
  readonly busybox?: string;
  /** Additional or replacement files, by absolute path. Scripts need `executable`. */
  readonly files?: Readonly<Record<string, { readonly content: string | Uint8Array; readonly executable?: boolean }>>;
}

const DIRECTORIES = ['bin', 'etc', 'tmp', 'root', 'var', 'usr', 'usr/bin', 'proc', 'sys', 'dev', 'run'];

async function appletsOf(busybox: string): Promise<string[]> {
  return (await runProgram(busybox, ['--list'])).split('\n').filter((name) => name && name !== 'busybox');
}

/** The parents of a path, outermost first, without the path itself. */
function parentsOf(path: string): string[] {
  const parts = path.split('/');
  return parts.slice(1).map((_, index) => parts.slice(0, index + 1).join('/'));
}

function filesOf(files: BusyboxOptions['files'] = {}): TarEntry[] {
  const entries: TarEntry[] = [];
  const made = new Set(DIRECTORIES);
  for (const [path, { content, executable }] of Object.entries(files)) {
    const name = path.replace(/^\/+/, '');
    for (const parent of parentsOf(name)) {
      if (!made.has(parent)) entries.push({ kind: 'directory', name: parent, mode: 0o755 });
      made.add(parent);
    }
    const bytes = typeof content === 'string' ? Buffer.from(content) : content;
    entries.push({ kind: 'file', name, content: bytes, mode: executable ? 0o755 : 0o644 });
  }
  return entries;
}

/** Returns the filesystem of a busybox image as a tar archive. Throws if busybox is missing. */
export async function busyboxArchive(options: BusyboxOptions = {}): Promise<Buffer> {
  const busybox = options.busybox ?? '/bin/busybox';
  const [content, applets] = await Promise.all([readFile(busybox), appletsOf(busybox)]);
  return tarArchive([
    ...DIRECTORIES.map((name) => ({ kind: 'directory' as const, name, mode: name === 'tmp' ? 0o1777 : 0o755 })),
    { kind: 'file', name: 'bin/busybox', content, mode: 0o755 },
    ...applets.map((name) => ({ kind: 'symlink' as const, name: `bin/${name}`, target: 'busybox' })),
    ...filesOf({ '/etc/passwd': { content: PASSWD }, '/etc/group': { content: GROUP }, ...options.files }),
  ]);
}

const PASSWD = 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n';
const GROUP = 'root:x:0:\nnogroup:x:65534:\n';
