/** Builds Pebble, the ACME test server of Let's Encrypt, and the catalogue's version of cert-manager. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { findAddon } from '../../../cli/commands/addon/catalogue.js';
import type { Progress } from '../../../server/process/progress.js';
import { buildGoProgram, type GoProgram } from './build-go-program.js';
import { root } from '../source-rules.js';
import { goModuleSource, goModuleVersion } from './go-modules.js';

const PEBBLE: GoProgram = { module: 'github.com/letsencrypt/pebble/v2@v2.10.3', directory: 'cmd/pebble' };

export const CERT_MANAGER: GoProgram = {
  module: 'github.com/cert-manager/cert-manager',
  launcher: readFileSync(path.join(root, 'test/harness/programs/acme-launcher/main.go'), 'utf8'),
};

export const certManagerChart = async (): Promise<string> =>
  path.join(await goModuleSource(CERT_MANAGER.module), 'deploy', 'charts', 'cert-manager');

/** Returns a directory with `pebble`, `cert-manager` and the chart's archive. */
export async function buildPrograms(helm: string, progress: Progress): Promise<string> {
  const { version } = findAddon('cert-manager');
  assert.equal(goModuleVersion(CERT_MANAGER.module), version, "go.mod must require the catalogue's cert-manager");
  const directory = path.join(root, 'build', 'acme-programs');
  mkdirSync(directory, { recursive: true });
  copyFileSync(await buildGoProgram(CERT_MANAGER, progress), path.join(directory, 'cert-manager'));
  copyFileSync(await buildGoProgram(PEBBLE, progress), path.join(directory, 'pebble'));
  const flags = ['--version', version, '--app-version', version, '--destination', directory];
  execFileSync(helm, ['package', await certManagerChart(), ...flags]);
  return directory;
}
