/**
 * The Perl scripts of this directory, by file name. The build generates this module (bundle.mjs). Node cannot take a
 * file lease, or receive sockets from a process that is not its child. The scripts need only perl-base.
 */
export const sources: Readonly<Record<'call-holder.pl' | 'hold-sockets.pl' | 'pass-sockets.pl', string>>;
