/** The Perl scripts of this directory, by file name. The build generates this module (bundle.mjs). */
export const sources: Readonly<Record<'monitor.pl', string>>;
