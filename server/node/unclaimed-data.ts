/** The data in images' VOLUME paths that a data directory holds outside of claims. */
import { existsSync, lstatSync, mkdirSync, readdirSync, readlinkSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { runProgram } from '../../runtime/programs/run-program.js';
import { containerOf, parseRetained, unclaimedVolumes } from '../../node-agent/volumes/unclaimed-names.js';
import { OWNER_FILE, volumesInPod } from '../../node-agent/volumes/unclaimed-volumes.js';
import { claimedVolumes } from '../../node-agent/volumes/volume-directories.js';

const pathsIn = (directory: string): string[] =>
  existsSync(directory) ? readdirSync(directory).map((name) => path.join(directory, name)) : [];

const ownerFileOf = (pod: string): string[] => [path.join(pod, 'files', OWNER_FILE)].filter(existsSync);

const findAll = (directory: string): string[] => [
  ...pathsIn(path.join(directory, unclaimedVolumes)),
  ...pathsIn(path.join(directory, 'pods')).flatMap((pod) => [...volumesInPod(pod), ...ownerFileOf(pod)]),
];

export function describeUnclaimedData(directory: string): string[] {
  const directories = findAll(directory).filter((one) => lstatSync(one, { throwIfNoEntry: false })?.isDirectory());
  const services = directories.map((one) => {
    const retained = parseRetained(path.basename(one));
    return retained ? `${retained.namespace}/${containerOf(retained.name)}` : containerOf(path.basename(one));
  });
  return [...new Set(services)].map((service) => `${service} (an image's VOLUME without a claim)`);
}

/** No pod may be running. Symlinks then lead to the claims in `to`. */
export async function copyUnclaimedData(from: string, to: string): Promise<void> {
  for (const source of findAll(from)) {
    const target = path.join(to, path.relative(from, source));
    mkdirSync(path.dirname(target), { recursive: true, mode: 0o700 });
    if (lstatSync(source).isSymbolicLink())
      symlinkSync(path.join(to, claimedVolumes, path.basename(readlinkSync(source))), target);
    else await runProgram('cp', ['-aT', '--reflink=auto', source, target]);
  }
}
