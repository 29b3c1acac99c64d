/** Finds the low-level runtimes that are installed on this machine, so that a RuntimeClass needs no configuration. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { Handler } from './containerd-config.js';
import { tryReadDirectory } from '../../../runtime/process/try-read.js';

const RUNC_SHIM = 'io.containerd.runc.v2';
/** Programs with runc's command line, by their handler's usual name. */
const PROGRAMS = { runc: 'runc', crun: 'crun', youki: 'youki', nvidia: 'nvidia-container-runtime' };
/** gVisor's is `containerd-shim-runsc-v1`, and Kata's is `containerd-shim-kata-v2`. */
const SHIM = /^containerd-shim-([a-z\d][a-z\d-]*)-(v\d+)$/;

/** Earlier directories win, as on the PATH. */
export function findHandlers(directories: readonly string[]): Handler[] {
  const found = new Map<string, Handler>();
  for (const [name, file] of Object.entries(PROGRAMS)) {
    const program = directories.map((directory) => path.join(directory, file)).find((one) => existsSync(one));
    if (program) found.set(name, { name, type: RUNC_SHIM, program });
  }
  for (const file of directories.flatMap(tryReadDirectory)) {
    const [, name, version] = SHIM.exec(file) ?? [];
    if (name && name !== 'runc' && !found.has(name))
      found.set(name, { name, type: `io.containerd.${name}.${version}` });
  }
  return [...found.values()];
}
