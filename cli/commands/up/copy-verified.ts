/** Copies a directory to another file system, with its owners, modes and links, and compares the copy with it. */
import { createHash } from 'node:crypto';
import { createReadStream, type Stats } from 'node:fs';
import { lstat, readdir, readlink, rm } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { renameDurablySync, temporaryName } from '../../../runtime/process/atomic-file.js';
import { runProgram } from '../../../runtime/programs/run-program.js';
import { joinBytes } from '../../../runtime/process/byte-paths.js';

/** `to` appears only when it is complete and on the disk. Throws one line otherwise. */
export async function copyVerified(from: string, to: string): Promise<void> {
  await assertOwnersCanBeKept(Buffer.from(from));
  const draft = temporaryName(to);
  await rm(draft, { recursive: true, force: true });
  try {
    await runProgram('cp', ['-a', from, draft]);
    await assertSameTree(Buffer.from(from), Buffer.from(draft));
    renameDurablySync(draft, to);
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
}

/** Without root, `cp` succeeds although it cannot keep the owners of a volume's files. This spares the copy. */
async function assertOwnersCanBeKept(file: Buffer): Promise<void> {
  if (process.geteuid?.() === 0) return;
  const stats = await lstat(file);
  if (stats.uid !== process.geteuid?.())
    throw new Error(`${file.toString()} belongs to another user, so only root can copy it to another file system`);
  if (!stats.isDirectory()) return;
  for (const name of await readdir(file, 'buffer')) await assertOwnersCanBeKept(joinBytes(file, name));
}

async function assertSameTree(original: Buffer, copy: Buffer): Promise<void> {
  const stats = await lstat(original);
  if (stats.isSocket()) return; // Its listener creates it again.
  if ((await describe(original, stats)) !== (await describe(copy, await lstat(copy))))
    throw new Error(`the copy of ${original.toString()} differs in its content, owner or mode`);
  if (!stats.isDirectory()) return;
  for (const name of await readdir(original, 'buffer'))
    await assertSameTree(joinBytes(original, name), joinBytes(copy, name));
}

const describe = async (file: Buffer, stats: Stats): Promise<string> =>
  JSON.stringify([stats.mode, stats.uid, stats.gid, await contentOf(file, stats)]);

async function contentOf(file: Buffer, stats: Stats): Promise<string> {
  if (stats.isSymbolicLink()) return readlink(file, 'hex');
  if (!stats.isFile()) return '';
  const digest = createHash('sha256');
  await pipeline(createReadStream(file), digest);
  return digest.digest('hex');
}
