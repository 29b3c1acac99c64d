const simple: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  "'": "'",
  '"': '"',
  '`': '`',
  '?': '?',
};

const ESCAPE = /\\(?:([abfnrtv\\'"`?])|[xX]([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|([0-3][0-7]{2}))/g;

interface Parts {
  readonly raw: boolean;
  readonly body: string;
}

function partsOf(token: string): Parts {
  const raw = /^[rR]/.test(token);
  const quoted = (raw ? token.slice(1) : token).replace(/\r\n?/g, '\n');
  const quotes = /^('''|""")/.test(quoted) ? 3 : 1;
  return { raw, body: quoted.slice(quotes, -quotes) };
}

/** Decodes a string token. Returns undefined if an escape is not a valid code point. */
export function unquote(token: string): string | undefined {
  const { raw, body } = partsOf(token);
  if (raw || !body.includes('\\')) return body;
  let isValid = true;
  const text = body.replace(ESCAPE, (_, name?: string, ...codes: (string | undefined)[]) => {
    if (name !== undefined) return simple[name]!;
    const [hex, short, long, octal] = codes;
    const code = octal === undefined ? Number.parseInt((hex ?? short ?? long)!, 16) : Number.parseInt(octal, 8);
    if (code <= 0x10ffff && (code < 0xd800 || code > 0xdfff)) return String.fromCodePoint(code);
    isValid = false;
    return '';
  });
  return isValid ? text : undefined;
}

/**
 * Decodes a bytes token without its `b` prefix; `\xff` and `\377` are single bytes. Returns undefined for a Unicode
 * escape.
 */
export function unquoteBytes(token: string): Uint8Array | undefined {
  const { raw, body } = partsOf(token);
  if (raw) return new TextEncoder().encode(body);
  const bytes: number[] = [];
  let at = 0;
  const add = (text: string) => {
    for (const byte of new TextEncoder().encode(text)) bytes.push(byte);
  };
  for (const match of body.matchAll(ESCAPE)) {
    const [whole, name, hex, short, long, octal] = match;
    if (short !== undefined || long !== undefined) return undefined;
    add(body.slice(at, match.index));
    if (name === undefined) bytes.push(hex === undefined ? Number.parseInt(octal!, 8) : Number.parseInt(hex, 16));
    else add(simple[name]!);
    at = match.index + whole.length;
  }
  add(body.slice(at));
  return Uint8Array.from(bytes);
}
