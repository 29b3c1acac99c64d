/** The first release recorded no storage format in its backups, its stored versions and its connections' names. */
export const recordedFormatOf = (format: number | string | undefined): number => Number(format ?? 1);
