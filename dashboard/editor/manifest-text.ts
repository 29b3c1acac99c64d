/** Converts between the editor's text and objects. Values mean what they mean to kubectl, such as `0644` and `yes`. */
import { isMap, isScalar, isSeq, type Node, parseDocument } from 'yaml';
import { parseYamlText } from '../../schemas/encoding/yaml/parse-yaml.js';
import { isJsonObject, type JsonObject } from '../../schemas/patch/json-value.js';

export interface Range {
  readonly from: number;
  readonly to: number;
}

/** Something wrong with the text, and where, if that is known. */
export interface TextProblem extends Partial<Range> {
  readonly message: string;
}

export class ManifestError extends Error {
  constructor(readonly problems: readonly TextProblem[]) {
    super(problems.map(({ message }) => message).join('; '));
  }
}

export interface Section {
  readonly text: string;
  readonly offset: number;
  /** Where an item of a List is in its document, such as `items[0]`. */
  readonly parentField?: string;
}

export interface Manifest extends Section {
  readonly value: JsonObject;
}

/** The documents of a text. Each keeps its leading `---`. */
export function splitDocuments(text: string): Section[] {
  const starts = [...new Set([0, ...[...text.matchAll(/^---(?=\s|$)/gm)].map(({ index }) => index)])];
  return starts.map((offset, index) => ({ offset, text: text.slice(offset, starts[index + 1]) }));
}

function rangeOfLine({ text, offset }: Section, line: number): Range {
  const lines = text.trimEnd().split('\n');
  const index = Math.min(line, lines.length) - 1;
  const from = offset + lines.slice(0, index).reduce((length, each) => length + each.length + 1, 0);
  return { from, to: from + lines[index]!.length };
}

function parseSection(section: Section): unknown {
  const messages: string[] = [];
  try {
    const { value, duplicates } = parseYamlText(
      `${section.text
        .replace(/^\ufeff/, '')
        .replaceAll('\r\n', '\n')
        .replace(/\n?$/, '\n')}`,
    );
    if (duplicates.length === 0) return value;
    messages.push(...duplicates);
  } catch (error) {
    messages.push((error as Error).message);
  }
  throw new ManifestError(
    messages.map((message) => {
      const [, line = '1', problem = message] = /line (\d+): (.*)/s.exec(message) ?? [];
      return { message: `Invalid YAML: ${problem}`, ...rangeOfLine(section, Number(line)) };
    }),
  );
}

function manifestOf(section: Section, value: unknown): Manifest {
  if (isJsonObject(value) && typeof value['apiVersion'] === 'string' && typeof value['kind'] === 'string')
    return { ...section, value };
  const isCompose = isJsonObject(value) && (isJsonObject(value['services']) || Array.isArray(value['include']));
  const message = isCompose
    ? 'This is a Compose file. Save it as compose.yaml, and run "troupe stack deploy" in its directory.'
    : `Each ${section.parentField ? 'item' : 'document'} needs an apiVersion and a kind.`;
  throw new ManifestError([{ message, ...rangeOfLine(section, 1) }]);
}

/** The items of a List, as `kubectl get -o yaml` prints it, or else the manifest itself. Throws ManifestError. */
export function expandList(manifest: Manifest): Manifest[] {
  const { kind, items } = manifest.value;
  if (kind !== 'List' || !Array.isArray(items)) return [manifest];
  return items.map((item, index) => manifestOf({ ...manifest, parentField: `items[${index}]` }, item));
}

/** Skips empty documents. Throws ManifestError. */
export function parseManifests(text: string): Manifest[] {
  return splitDocuments(text).flatMap((section) => {
    const value = parseSection(section);
    return value === null ? [] : [manifestOf(section, value)];
  });
}

/** Finds a field such as `spec.containers[0].image`, or else its nearest parent that is in the text. */
export function rangeOfField({ text, offset, parentField = '' }: Section, field: string): Range | undefined {
  let node: unknown = parseDocument(text).contents;
  let found: Node['range'];
  for (const [, bracketed, plain] of `${parentField}.${field}`.matchAll(/\[([^[\]]*)\]|([^.[]+)/g)) {
    const step = bracketed ?? plain!;
    if (isSeq(node)) node = node.items[/^\d+$/.test(step) ? Number(step) : 0];
    if (bracketed !== undefined && /^\d+$/.test(step)) continue;
    const pair = isMap(node) ? node.items.find(({ key }) => isScalar(key) && key.source === step) : undefined;
    if (!pair) break;
    found = (pair.key as Node).range;
    node = pair.value;
  }
  return found ? { from: offset + found[0], to: offset + found[1] } : undefined;
}
