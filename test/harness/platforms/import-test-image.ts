import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { busyboxImage } from '../../../node-agent/cri/import-images.js';
import { TEST_IMAGE } from '../cluster/images.js';
import { runTroupe, type TroupeProcess } from '../cluster/troupe-process.js';

/** Imports the test image from a gzipped archive. */
export async function importTestImage({ dataDirectory, owner }: TroupeProcess, directory: string): Promise<void> {
  const file = path.join(directory, 'image.tar.gz');
  writeFileSync(file, gzipSync(await busyboxImage(TEST_IMAGE)));
  await runTroupe(['image', 'import', file, '--data', dataDirectory], owner);
}
