/** Keeps the first `lengthMax` UTF-16 units, and marks a cut with `...`. */
export const truncate = (text: string, lengthMax: number): string =>
  text.length > lengthMax ? `${text.slice(0, lengthMax).toWellFormed()}...` : text;
