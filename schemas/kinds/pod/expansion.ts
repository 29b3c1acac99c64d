/**
 * Expands `$(NAME)` in commands, arguments and values. Unknown names are left as they are, and `$$` yields one dollar
 * sign. Pure.
 */
export function expand(text: string, lookUp: (name: string) => string | undefined): string {
  if (!text.includes('$')) return text;
  const lastClose = text.lastIndexOf(')');
  let out = '';
  let done = 0;
  for (let at = text.indexOf('$'); at >= 0; at = text.indexOf('$', Math.max(done, at + 1))) {
    if (text[at + 1] === '$') {
      out += text.slice(done, at + 1);
      done = at + 2;
    } else if (text[at + 1] === '(' && at < lastClose) {
      const end = text.indexOf(')', at);
      out += text.slice(done, at) + (lookUp(text.slice(at + 2, end)) ?? text.slice(at, end + 1));
      done = end + 1;
    }
  }
  return out + text.slice(done);
}
