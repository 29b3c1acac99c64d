/** Packs the files that Troupe needs in the node's container. The agent has no native code, so they suit any engine. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { type TarEntry, tarArchive } from '../../../node-agent/containers/tar-archive.js';
import { bundleFiles } from '../../process/bundle-files.js';
import { rootDirectory } from '../../process/installation.js';
import { INSTALLATION } from './messages.js';

const read = (name: string): Buffer => readFileSync(path.join(rootDirectory, name));

const filesIn = (directory: string): string[] =>
  readdirSync(path.join(rootDirectory, directory)).map((name) => path.join(directory, name));

/** Returns a tar archive to unpack at the container's root. */
export function packNodeFiles(): Buffer {
  const tables = filesIn('build/schemas/openapi/generated').filter((name) => name.endsWith('.json'));
  const names = [...bundleFiles(rootDirectory), ...tables, ...filesIn('deploy/examples/hello'), 'package.json'];
  return tarArchive(
    names.map(
      (name): TarEntry => ({
        kind: 'file',
        name: path.join(INSTALLATION, name).slice(1),
        content: read(name),
        mode: 0o644,
      }),
    ),
  );
}

/** The command that runs `troupe node-container` with these arguments in the container. */
export const nodeCommand = (args: readonly string[]): string[] => [
  'node',
  ...read('cli/node-flags').toString().trim().split(' '),
  // Several agents share the machine, and the defaults suit a control plane.
  ...(args[0] === 'distributed-agent' ? ['--max-semi-space-size=2', '--heap-growing-percent=30'] : []),
  `${INSTALLATION}/build/bundle/main.js`,
  'node-container',
  ...args,
];
