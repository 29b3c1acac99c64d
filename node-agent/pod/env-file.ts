/**
 * Parses env files, in which a container leaves `NAME='value'` variables for later containers:
 * https://kubernetes.io/docs/tasks/inject-data-application/define-environment-variable-via-file/
 */

/**
 * Returns one variable's value, or an empty string if the file does not define it. Throws Error for a syntax error
 * before the variable.
 */
export function readEnvFileVariable(text: string, wanted: string): string {
  const lines = text.split(/\r?\n/);
  lines.push(lines.pop()!.replace(/\r$/, ''));
  for (let next = 0; next < lines.length;) {
    const line = lines[next++]!.replace(/^[ \t]+/, '');
    if (line === '' || line.startsWith('#')) continue;
    const [, name = '', rest = ''] = /^([^=]+)=(.*)$/.exec(line) ?? [];
    if (name === '' || /[ \t]$/.test(name)) throw new Error(`line ${next}: expected NAME='value'`);
    const isWanted = name === wanted;
    if (/^[ \t]/.test(rest)) {
      if (isWanted) return ''; // A shell would treat the rest of the line as a command.
      continue;
    }
    if (!rest.startsWith("'")) throw new Error(`line ${next}: the value must be enclosed in single quotes`);
    const value: string[] = [];
    let part = rest.slice(1);
    for (; !part.includes("'"); part = lines[next++]!) {
      value.push(part);
      if (next === lines.length) throw new Error('unclosed single quote');
    }
    const [last = '', ...after] = part.split("'");
    if (!/^[ \t]*(#|$)/.test(after.join("'"))) throw new Error(`line ${next}: unexpected text after the closing quote`);
    if (isWanted) return [...value, last].join('\n');
  }
  return '';
}
