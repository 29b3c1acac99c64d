/** Quotes strings as Go does. */

/** Characters that Go's `strconv.IsPrint` rejects, and those that need a backslash. */
const ESCAPED = /["\\]|[^\p{L}\p{M}\p{N}\p{P}\p{S} ]/gu;

const SHORT_ESCAPES = { characters: '"\\\x07\b\f\n\r\t\v', letters: '"\\abfnrtv' };

function escapeCharacter(character: string): string {
  const letter = SHORT_ESCAPES.letters[SHORT_ESCAPES.characters.indexOf(character)];
  if (letter) return `\\${letter}`;
  const code = character.codePointAt(0)!;
  const [prefix, digits] = code < 0x80 ? ['x', 2] : code < 0x10000 ? ['u', 4] : ['U', 8];
  return `\\${prefix}${code.toString(16).padStart(digits, '0')}`;
}

/** Quotes like Go's %q, which escapes invisible characters. */
export function quoted(text: string): string {
  return `"${text.replace(ESCAPED, escapeCharacter)}"`;
}
