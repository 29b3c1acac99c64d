/** Provides Chromium for the dashboard's tests: the installed one, or else Debian's packages unpacked into a directory. */
import { spawnSync } from 'node:child_process';
import { globSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Progress } from '../../server/process/progress.js';
import { machineSuite, unpackPackage } from '../debian-package.js';
import type { TestServer } from './test-servers.js';

/** Reuses an earlier download in `directory`. The result's `binary` is an absolute path, as Playwright requires. */
export async function ensureChromium(directory: string, progress: Progress): Promise<TestServer> {
  const fetched = path.join(directory, 'chromium');
  const onPath = (process.env['PATH'] ?? '').split(path.delimiter).map((entry) => path.resolve(entry, 'chromium'));
  const binary = [...onPath, fetched].find(runs);
  if (binary) return { kind: 'found', binary };
  const reason = 'no chromium is on the PATH';
  const suite = machineSuite();
  if (!suite) return { kind: 'absent', reason: `${reason}, and it can be fetched only on Debian` };
  try {
    await progress.step(`Fetching Debian ${suite}'s chromium, since ${reason}`, async () => {
      mkdirSync(directory, { recursive: true });
      await unpackPackage(directory, { name: 'chromium', suite, withDependencies: true });
      writeLauncher(directory, fetched);
    });
  } catch (error) {
    return { kind: 'absent', reason: `${reason}, and fetching Debian's failed: ${(error as Error).message}` };
  }
  return runs(fetched)
    ? { kind: 'found', binary: fetched }
    : { kind: 'absent', reason: `${reason}, and Debian's does not run here` };
}

const runs = (binary: string): boolean => spawnSync(binary, ['--version'], { stdio: 'ignore' }).status === 0;

/** Debian's own launcher and font configuration use absolute paths. Without a font, text has no size. */
function writeLauncher(directory: string, script: string): void {
  const inside = (name: string) => path.join(directory, name);
  const libraries = globSync(['{usr/,}lib/*-linux-gnu*{,/pulseaudio}', 'usr/lib/chromium'].map(inside)).join(':');
  const fonts = ['/usr/share/fonts', inside('usr/share/fonts')].map((name) => `<dir>${name}</dir>`).join('');
  writeFileSync(
    inside('fonts.conf'),
    `<fontconfig>${fonts}<cachedir>${inside('font-cache')}</cachedir></fontconfig>\n`,
  );
  const environment = `LD_LIBRARY_PATH='${libraries}' FONTCONFIG_FILE='${inside('fonts.conf')}'`;
  writeFileSync(script, `#!/bin/sh\n${environment} exec '${inside('usr/lib/chromium/chromium')}' "$@"\n`, {
    mode: 0o755,
  });
}
