/** Describes the modules in a Go executable. The executable names them, but only their source has their licenses. */
import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import { type Component, licenseTextIn } from './components.js';
import type { GoBuildInfo, GoModule } from './go-build-info.js';

const DOWNLOAD_MS = 600_000;
/** `go mod download -json` prints about 600 bytes for each module. */
const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;

export const UNKNOWN_LICENSE = 'This package was built without the license text of this module. Its source has it.';

/** An object of `go mod download -json`. One that failed has no directory. */
export interface GoSource {
  readonly Path: string;
  readonly Version: string;
  readonly Sum?: string;
  readonly Dir?: string;
}

/** Downloads the modules into Go's cache. Never rejects: without Go or its proxy, there are fewer sources or none. */
export function downloadGoSources(modules: readonly GoModule[]): Promise<GoSource[]> {
  const names = modules.flatMap(({ path, version, sum }) => (sum ? `${path}@${version}` : []));
  const options = { cwd: tmpdir(), timeout: DOWNLOAD_MS, maxBuffer: OUTPUT_BYTES_MAX };
  if (names.length === 0) return Promise.resolve([]);
  return new Promise((resolve) => {
    execFile('go', ['mod', 'download', '-json', '--', ...names], options, (_error, stdout) => {
      const complete = stdout.split('\n}\n').slice(0, -1);
      resolve(complete.map((text): GoSource => JSON.parse(`${text}}`)));
    });
  });
}

/** A source counts only if it has the hash that the executable names. Modules declare no SPDX identifier. */
export function goComponents({ goVersion, modules }: GoBuildInfo, sources: readonly GoSource[]): Component[] {
  const components = modules.map(({ path, version, sum }): Component => {
    const { Dir } = sources.find(({ Path, Sum }) => Path === path && Sum === sum) ?? {};
    const purl = `pkg:golang/${path}@${encodeURIComponent(version)}`;
    return { name: path, version, purl, license: 'NOASSERTION', text: (Dir && licenseTextIn(Dir)) || UNKNOWN_LICENSE };
  });
  // The Go project's own modules have the license of its standard library.
  const text = components.find(({ name }) => name.startsWith('golang.org/x/'))?.text ?? UNKNOWN_LICENSE;
  const purl = `pkg:golang/stdlib@${goVersion}`;
  return [...components, { name: 'stdlib', version: goVersion, purl, license: 'BSD-3-Clause', text }];
}
