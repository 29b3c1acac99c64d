/** Finds the line of a YAML document that an error is about. */
import { isNode, LineCounter, parseDocument } from 'yaml';

/** `message` begins with the field's path, such as `steps[1].until`. */
export function lineOfError(text: string, message: string): number | undefined {
  const where = /^(?:the scenario|([\w.[\]]+))/.exec(message)?.[1] ?? '';
  const unknown = /has an unknown field ([^;]+);/.exec(message)?.[1];
  const path = [...(where.match(/\w+/g) ?? []), ...(unknown ? [unknown] : [])];
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter });
  for (; path.length > 0; path.pop()) {
    const node = document.getIn(path, true);
    if (isNode(node) && node.range) return lineCounter.linePos(node.range[0]).line;
  }
  return undefined;
}
