/** The names that CEL accepts for variables. */

const IDENTIFIER = /^[_a-zA-Z][_a-zA-Z0-9]*$/;
const RESERVED: ReadonlySet<string> = new Set(
  'true false null in as break const continue else for function if import let loop package namespace return var void while'.split(
    ' ',
  ),
);

export const isCelIdentifier = (name: string): boolean => IDENTIFIER.test(name) && !RESERVED.has(name);
