/**
 * A script that starts the selected version, so that the systemd unit depends neither on the checkout or package that
 * installed it, nor on a version that a later upgrade deletes. Every release stores its versions in this layout.
 */
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { InstalledVersions } from './installed-versions.js';

const SCRIPT = String.raw`# Starts the selected version of Troupe with the given arguments.
set -euf
programs=$(dirname "$0")
version=$programs/$(sed 's/.*"current": *"\([^"]*\)".*/\1/' "$programs/chosen.json")
flags=$(sed 's/","/ /g; s/[]["]//g' "$version/flags.json")
exec "$version/node" $flags "$version/build/bundle/main.js" "$@"
`;

/** Selects the running version if no stored one is selected. Returns the command that runs the script. */
export function installStartScript(data: string): readonly [string, string] {
  const versions = new InstalledVersions(data);
  const { selection } = versions;
  if (!selection || !versions.commandOf(selection.current)) versions.select(versions.installRunningVersion());
  const file = path.resolve(data, 'programs', 'start.sh');
  writeFileAtomicSync(file, SCRIPT, 0o644);
  // SELinux lets systemd execute a shell, but not a Node.js binary in /var/lib or in a home directory.
  return ['/bin/sh', file];
}
