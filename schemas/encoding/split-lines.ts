/** Yields the complete, non-empty lines of a text. Unlike `readline`, it does not break at U+2028 in a JSON string. */
export async function* splitLines(chunks: AsyncIterable<string>): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of chunks) {
    const lines = chunk.split('\n');
    lines[0] = rest + lines[0];
    rest = lines.pop()!;
    for (const line of lines) if (line) yield line;
  }
}
