/** Reads multi-document files as kubectl does: YAML separated by `---`, or concatenated JSON values. */
import { parseJson } from '../parse-json.js';
import { JsonSyntaxError, parseNextValue, type ParsedText } from '../../json/slow-json.js';
import { decodeText } from './decode-text.js';
import { parseYamlText } from './parse-yaml.js';
import { yamlError } from './yaml-error.js';

interface Part {
  readonly text: string;
  readonly firstLine: number;
}

/** Skips empty documents. For `texts`, see NodeValues. Throws YamlSyntaxError with the line number in the file. */
export function readDocuments(bytes: Uint8Array, texts?: ReadonlySet<string>): ParsedText[] {
  const text = decodeText(bytes);
  return splitDocuments(text.endsWith('\n') ? text : `${text}\n`)
    .flatMap((part) => valuesIn(part, texts))
    .filter(({ value }) => value !== null);
}

const SEPARATOR = /^---(.*)\n/gm;

function splitDocuments(text: string): Part[] {
  const parts: Part[] = [];
  let start = 0;
  let firstLine = 1;
  for (const { index, 0: line, 1: more } of text.matchAll(SEPARATOR)) {
    const part = text.slice(start, index);
    parts.push({ text: part, firstLine });
    firstLine += linesIn(part) + 1;
    start = index + line.length;
    if (!/^\s*(?:#|$)/.test(more!)) throw yamlError(firstLine - 1, `invalid document separator: ${line.trim()}`);
  }
  return [...parts, { text: text.slice(start), firstLine }];
}

const linesIn = (text: string): number => text.split('\n').length - 1;

/** A document that starts with a brace is tried as JSON first. */
function valuesIn({ text, firstLine }: Part, texts: ReadonlySet<string> | undefined): ParsedText[] {
  if (!text.trimStart().startsWith('{')) return [parseYamlText(text, texts, firstLine)];
  try {
    return [parseJson(Buffer.from(text))];
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    return severalIn({ text, firstLine }, texts);
  }
}

/** Parses concatenated JSON values. YAML may follow the first one without a separator. */
function severalIn({ text, firstLine }: Part, texts: ReadonlySet<string> | undefined): ParsedText[] {
  const values: ParsedText[] = [];
  for (let at = 0; (at += text.slice(at).search(/\S|$/)) < text.length;) {
    try {
      const { end, ...next } = parseNextValue(text, at);
      values.push(next);
      at = end;
    } catch (error) {
      if (!(error instanceof JsonSyntaxError)) throw error;
      const line = firstLine + linesIn(text.slice(0, at));
      if (values.length > 1) throw yamlError(line, error.message);
      return [...values, parseYamlText(text.slice(at), texts, line)];
    }
  }
  return values;
}
