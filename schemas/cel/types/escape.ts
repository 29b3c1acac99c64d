/** Escapes property names for use in CEL expressions. */

const keywords = new Set(
  'true false null in as break const continue else for function if import let loop package namespace return var void while'.split(
    ' ',
  ),
);

const escapes: Readonly<Record<string, string>> = {
  __: '__underscores__',
  '.': '__dot__',
  '-': '__dash__',
  '/': '__slash__',
};

/** Returns undefined for a name that cannot be used in expressions. */
export function escapeName(name: string): string | undefined {
  if (!/^[A-Za-z_./-][\w./-]*$/.test(name)) return undefined;
  return keywords.has(name) ? `__${name}__` : name.replace(/__|[-./]/g, (part) => escapes[part]!);
}

/** A field named after a keyword may also be accessed unescaped (`self.namespace`). */
export function isKeyword(name: string): boolean {
  return keywords.has(name);
}
