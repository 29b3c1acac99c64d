/** The Perl scripts of snapshots, ready to run. */
import type { StartAsRoot } from '../../../runtime/process/root-process.js';
import { RootScript } from '../../../runtime/programs/root-script.js';
import { perlArguments } from '../../../runtime/programs/perl-script.js';
import { sources } from './perl/sources.mjs';

export const snapshotScript = (name: keyof typeof sources): string => sources['system-calls.pl'] + sources[name];

/** perl/copy-volumes.pl describes the requests. */
export const startCopier = (start: StartAsRoot, staging: string, volumes: readonly string[]): Promise<RootScript> =>
  RootScript.start(start, snapshotScript('copy-volumes.pl'), [staging, ...volumes]);

/** The prefix for a command that must follow no symlink in the directory. */
export const withoutSymlinks = (directory: string): string[] => [
  'perl',
  ...perlArguments(snapshotScript('without-symlinks.pl'), [directory]),
];
