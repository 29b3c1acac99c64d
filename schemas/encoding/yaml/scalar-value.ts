/** Resolves the value of a scalar, honoring a tag such as `!!int`. */
import { type PlainValue, plainValue } from './plain-value.js';
import { yamlError } from './yaml-error.js';
import type { YamlScalar } from './yaml-node.js';

const STANDARD = 'tag:yaml.org,2002:';
const DATE = /^\d{4}-\d{1,2}-\d{1,2}(?:$|[Tt ]\d)/;

/** Throws YamlSyntaxError if the text does not match its tag. Unknown tags are ignored. */
export function scalarValue({ text, isPlain, tag, line }: YamlScalar): PlainValue {
  if (tag === undefined) return isPlain ? plainValue(text) : { type: 'str', value: text };
  const wanted = tag.startsWith(STANDARD) ? tag.slice(STANDARD.length) : '';
  switch (wanted) {
    case 'binary':
      return { type: 'str', value: Buffer.from(text, 'base64').toString() };
    case 'int':
    case 'float':
    case 'bool':
    case 'null':
      return taggedValue(text, wanted, line);
    case 'timestamp':
      if (!DATE.test(text)) throw cannotBe(text, 'str', wanted, line);
      break;
  }
  return { type: 'str', value: text };
}

function taggedValue(text: string, wanted: string, line: number): PlainValue {
  const found = plainValue(text);
  if (found.type === wanted || (found.type === 'uint' && wanted === 'int')) return found;
  if (found.type === 'int' && wanted === 'float') return { type: 'float', value: Number(found.value) };
  throw cannotBe(text, found.type, wanted, line);
}

const cannotBe = (text: string, type: string, wanted: string, line: number): Error =>
  yamlError(line, `cannot decode !!${type} \`${text}\` as a !!${wanted}`);
