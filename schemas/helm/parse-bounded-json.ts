/** Parses JSON that was unpacked from users' data. Its cost depends on the number of values more than on its length. */

/** Manifests and templates are single strings, so large releases have a few thousand. */
const VALUES_MAX = 250_000;
/** Far below what overflows the stack when the value is serialized again. */
const DEPTH_MAX = 500;

/** Throws RangeError before parsing, or SyntaxError. */
export function parseBoundedJson(text: string): unknown {
  let [values, depth, isQuoted] = [0, 0, false];
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '\\') at++;
    else if (character === '"') isQuoted = !isQuoted;
    else if (isQuoted) continue;
    else if (character === '}' || character === ']') depth--;
    else if (character === '{' || character === '[' || character === ',') {
      if (++values > VALUES_MAX) throw new RangeError(`it has more than ${VALUES_MAX} values`);
      if (character !== ',' && ++depth > DEPTH_MAX) throw new RangeError(`it has more than ${DEPTH_MAX} levels`);
    }
  }
  return JSON.parse(text);
}
