import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { bundleFiles } from '../../../server/process/bundle-files.js';
import { root } from '../../harness/source-rules.js';

test("only the simulator's own threads contain it, so no server loads it", (t) => {
  const hasSimulator = (file: string) => readFileSync(path.join(root, file), 'utf8').includes('order of steps');
  const names = bundleFiles(root)
    .filter(hasSimulator)
    .map((file) => path.basename(file));
  t.deepEqual(names.sort(), ['rehearsal-worker.js', 'simulator-worker.js']);
});
