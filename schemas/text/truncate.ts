/** Keeps the first `lengthMax` UTF-16 units, and marks a cut with `...`. Copies, since a slice would retain the whole. */
export const truncate = (text: string, lengthMax: number): string =>
  text.length > lengthMax ? structuredClone(`${text.slice(0, lengthMax).toWellFormed()}...`) : text;
