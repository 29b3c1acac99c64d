/** Copies between this machine and a container, with the rules of `docker cp`. A source that ends in `/.` means its content. */
import { open, readdir, realpath, stat } from 'node:fs/promises';
import path, { posix } from 'node:path';
import { PassThrough } from 'node:stream';
import { extractUntrusted } from './extract-untrusted.js';
import { readTar } from './read-tar.js';
import { pipeFrom, type RunScript } from './run-script.js';

/** Sets `to` from the destination, `$1`, and the source's name, `$2`. `$3` is its mode. */
const LOCATE = 'to=$1; if [ -d "$to" ]; then to=$to/$2; fi';
/** Writing in place also works for a file that is a bind mount. */
const WRITE_FILE = `${LOCATE}; if [ ! -e "$to" ]; then : > "$to"; fi; chmod "$3" "$to"; cat > "$to"`;
const MAKE_DIRECTORY = `${LOCATE}; [ -d "$to" ] || mkdir -m "$3" "$to"`;

const nameOf = (base: string): string => (base === '' || base === '..' ? '.' : base);

/** Both paths are absolute. */
export async function copyIn(run: RunScript, source: string, destination: string): Promise<void> {
  const found = await stat(source);
  const args = [destination, nameOf(path.basename(source)), (found.mode & 0o777).toString(8)];
  if (!found.isDirectory()) {
    await using file = await open(source);
    await run(WRITE_FILE, args, { stdin: file.createReadStream() });
    return;
  }
  // An entry for the directory itself would change the mode of an existing destination.
  const names = (await readdir(source)).map((name) => `./${name}`);
  if (names.length === 0) await run(MAKE_DIRECTORY, args);
  else
    await pipeFrom(['tar', '-cf', '-', '-C', source, ...names], (stdin) =>
      run(`${MAKE_DIRECTORY}; tar -xof - -C "$to"`, args, { stdin }),
    );
}

/** Both paths are absolute. */
export async function copyOut(
  run: RunScript,
  source: string,
  destination: string,
  warn: (line: string) => void,
): Promise<void> {
  const name = nameOf(posix.basename(source));
  const found = await stat(destination).catch(() => undefined);
  const isInto = found?.isDirectory() === true;
  if (!isInto && destination.endsWith(path.sep) && (await run('[ -d "$1" ] || echo file', [source])))
    throw new Error(`${destination} is not a directory`);
  if (found && !isInto && !found.isFile()) throw new Error(`${destination} is neither a file nor a directory`);
  const target = isInto ? path.join(await realpath(destination), name) : path.resolve(destination);
  const [stdout, stop] = [new PassThrough(), new AbortController()];
  const args = [name === '.' ? source : posix.dirname(source), name];
  const [sent, extracted] = await Promise.allSettled([
    run('cd "$1"; tar -cf - "./$2"', args, { stdout, signal: stop.signal }).finally(() => stdout.end()),
    extractUntrusted(readTar(stdout), name, target, warn).catch((error: unknown) => {
      if (!stdout.writableEnded) stop.abort();
      throw error;
    }),
  ]);
  if (sent.status === 'rejected' && !stop.signal.aborted) throw sent.reason;
  if (extracted.status === 'rejected') throw extracted.reason;
}
