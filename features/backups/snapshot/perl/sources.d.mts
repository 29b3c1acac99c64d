/**
 * The Perl scripts of this directory, by file name. The build generates this module (bundle.mjs). Node has no calls for
 * extended attributes, holes or mounts. The scripts need only perl-base.
 */
export const sources: Readonly<Record<'copy-volumes.pl' | 'system-calls.pl' | 'without-symlinks.pl', string>>;
