import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { build } from 'esbuild';
import type { Logger } from '../../../../runtime/process/logger.js';
import { waitFor } from '../../../harness/deadlines.js';

const compiled = fileURLToPath(new URL('../../../../server/process/file-logger.js', import.meta.url));

async function logs(t: ExecutionContext, module: string, folder: string): Promise<void> {
  const file = path.join(folder, 'troupe.log');
  const { fileLogger } = (await import(module)) as { fileLogger: (file: string) => Logger };
  fileLogger(file).warn({ type: 'pods' }, 'it is late');
  const line = () => {
    try {
      return readFileSync(file, 'utf8');
    } catch {
      return '';
    }
  };
  await waitFor(() => line() !== '');
  t.like(JSON.parse(line()), { level: 40, type: 'pods', msg: 'it is late' });
}

for (const isBundled of [false, true])
  test(`a log line is written to the file ${isBundled ? 'by the bundled module' : 'by the compiled module'}`, async (t) => {
    const folder = mkdtempSync(path.join(tmpdir(), 'troupe-log-'));
    t.teardown(() => rmSync(folder, { recursive: true }));
    if (!isBundled) return logs(t, compiled, folder);
    // Bundles like tools/bundle.mjs: a dynamic import becomes a chunk, in which a CommonJS package has only a default
    // export.
    const banner = { js: "import{createRequire as r}from'node:module';const require=r(import.meta.url);" };
    const options = { bundle: true, splitting: true, format: 'esm', platform: 'node' } as const;
    await build({ ...options, banner, entryPoints: [compiled], outdir: folder, outExtension: { '.js': '.mjs' } });
    await logs(t, path.join(folder, 'file-logger.mjs'), folder);
  });

for (const file of ['/dev/full', '/nowhere/at/all/troupe.log'])
  test(`lines that cannot be written to ${file} are dropped without crashing the process`, async (t) => {
    const { fileLogger } = (await import(compiled)) as { fileLogger: (file: string) => Logger };
    const log = fileLogger(file);
    for (let i = 0; i < 3; i++) {
      log.warn({}, 'the disk is full');
      await pause(100); // An unhandled rejection would terminate this process.
    }
    t.pass();
  });
