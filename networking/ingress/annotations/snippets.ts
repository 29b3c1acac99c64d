/** Parses nginx configuration snippets just enough to recognize their directives. Snippets are never executed. */

/** A comment, a quoted string, the end of a statement, or a word, which may contain `${variable}`. */
const TOKEN = /#.*|"(?:[^"\\]|\\[^])*"|'(?:[^'\\]|\\[^])*'|[;{}]|(?:\$\{\w*\}|[^\s;{}])+/g;

/** Each statement as its directive and arguments, without quotes. Statements inside blocks are included. */
export function parseSnippet(snippet: string): string[][] {
  const statements: string[][] = [[]];
  for (const [token] of snippet.matchAll(TOKEN)) {
    if (/^[;{}]$/.test(token)) statements.push([]);
    else if (!token.startsWith('#')) statements.at(-1)!.push(token.replace(/^(["'])([^]*)\1$/, '$2'));
  }
  return statements.filter((words) => words.length > 0);
}

const ACCESS_DIRECTIVE =
  /^(?:deny|internal|limit_except|auth_(?!request_set|basic_user_file)\w+|ssl_verify_client|secure_link\w*|modsecurity|include|(?:access|rewrite)_by_lua\w*)$/;

/** Whether nginx could deny a client because of this snippet. */
export const deniesClients = (snippet: string): boolean =>
  parseSnippet(snippet).some(([directive = '', argument = '', ...rest]) => {
    if (directive === 'return') return /^[45]\d\d$/.test(argument);
    if (directive === 'if') return /\$\{?(?:remote_addr|ssl_client|cookie_|http_auth)/.test([argument, ...rest].join());
    return ACCESS_DIRECTIVE.test(directive) && argument !== 'off';
  });
