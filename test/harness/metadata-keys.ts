/** Finds the label and annotation keys that the product's source, including the commands and the dashboard, may read from a Node. */
import { globSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { type Node as Syntax, parseSync, type Program, Visitor } from 'oxc-parser';
import { root, type SourceFile } from './source-rules.js';

export type Place = 'labels' | 'annotations';

export interface KeyRead {
  readonly place: Place;
  readonly key: string;
  readonly file: string;
}

interface ParsedFile extends SourceFile {
  readonly program: Program;
}

/** The expressions that a name, or `object.property`, is bound to. */
type Constants = Map<string, { readonly file: string; readonly value: Syntax; readonly isExported: boolean }[]>;

const NOT_PRODUCT = ['bench', 'build', 'deploy', 'node_modules', 'test', 'tools'];
const CONSTANT_TYPES = new Set(['Literal', 'TemplateLiteral', 'Identifier', 'MemberExpression', 'ObjectExpression']);
const DEPTH_MAX = 8;
/** Types would not tell, because much code takes any object. So a file counts if it names the kind or its resource. */
const HANDLES_NODES = /\bNode(Item)?\b|['/]nodes\b|\bnodes?[!?]?\.(metadata|labels|object)\b/;
/** Matches the end of expressions such as `nodeLabels`, `labelsOf(node)` and `(metadata.labels ?? {})`. */
const MAP_NAME = /(labels|annotations)(of\([^()]{0,80}\))?!?( \?\? \{\})?\)?$/;
/** The variables that evidently hold something else. */
const OTHER_KIND = /^\(?(pod|claim|volume|service|namespace|secret|slice|template|workload)/;
const TROUPE_KEY = /^([a-z-]+\.)?troupe\.(dev|kubernetes\.io)\/[\w.-]+$/;

export function productFiles(): SourceFile[] {
  const directories = readdirSync(root).filter((name) => !NOT_PRODUCT.includes(name) && !name.startsWith('.'));
  const names = globSync(`{${directories.join()}}/**/*.{ts,tsx}`, { cwd: root });
  return names.map((name) => ({ name, text: readFileSync(path.join(root, name), 'utf8') }));
}

/**
 * `reads` are the lookups with a constant key in files that handle Nodes. `troupeKeys` are all constants in Troupe's
 * domains, which covers the keys that reach a Node through a function or a selector.
 */
export function findMetadataKeys(files: readonly SourceFile[]): { reads: KeyRead[]; troupeKeys: string[] } {
  const parsed = files
    .filter(({ text }) => /label|annotation|troupe\.|\.io\/|PREFIX/i.test(text))
    .map((file): ParsedFile => ({ ...file, program: parseSync(file.name, file.text).program }));
  const constants: Constants = new Map();
  const strings = parsed.flatMap((file) => collectConstants(file, constants).map((value) => ({ file, value })));
  const texts = strings.flatMap(({ file, value }) => textsOf(value, file.name, constants));
  return {
    reads: parsed.filter(({ text }) => HANDLES_NODES.test(text)).flatMap((file) => findReads(file, constants)),
    troupeKeys: [...new Set(texts.filter((text) => TROUPE_KEY.test(text)))].sort(),
  };
}

const withoutCast = (value: Syntax): Syntax =>
  value.type === 'TSAsExpression' || value.type === 'TSSatisfiesExpression' ? withoutCast(value.expression) : value;

/** Adds the file's constants, and returns its string literals. */
function collectConstants({ name: file, text, program }: ParsedFile, constants: Constants): Syntax[] {
  const strings: Syntax[] = [];
  const bind = (name: string, bound: Syntax): void => {
    const value = withoutCast(bound);
    const isExported = text.includes(`export const ${name.split('.')[0]}`);
    constants.set(name, (constants.get(name) ?? []).concat({ file, value, isExported }));
    for (const property of value.type === 'ObjectExpression' ? value.properties : [])
      if (property.type === 'Property' && property.key.type === 'Identifier')
        bind(`${name}.${property.key.name}`, property.value);
  };
  new Visitor({
    VariableDeclarator({ id, init }) {
      if (id.type === 'Identifier' && init && CONSTANT_TYPES.has(withoutCast(init).type)) bind(id.name, init);
    },
    Literal: (literal) => void strings.push(literal),
    TemplateLiteral: (literal) => void strings.push(literal),
  }).visit(program);
  return strings;
}

function nameOf(syntax: Syntax): string | undefined {
  if (syntax.type === 'Identifier') return syntax.name;
  if (syntax.type !== 'MemberExpression' || syntax.computed) return undefined;
  return `${nameOf(syntax.object)}.${syntax.property.name}`;
}

/** Returns the strings that an expression may stand for, or none if only the running program knows. */
function textsOf(syntax: Syntax, file: string, constants: Constants, depth = 0): string[] {
  if (depth > DEPTH_MAX) return [];
  const inner = (part: Syntax, partFile = file): string[] => textsOf(part, partFile, constants, depth + 1);
  if (syntax.type === 'Literal') return typeof syntax.value === 'string' ? [syntax.value] : [];
  if (syntax.type === 'TemplateLiteral') {
    const parts = syntax.expressions.map((part) => inner(part)[0]);
    if (parts.includes(undefined)) return [];
    return [syntax.quasis.map(({ value }, index) => `${value.cooked}${parts[index] ?? ''}`).join('')];
  }
  const name = nameOf(syntax) ?? '';
  const bindings = constants.get(name) ?? [];
  const local = bindings.filter((binding) => binding.file === file);
  const candidates = local.length > 0 ? local : bindings.filter(({ isExported }) => isExported);
  return candidates.flatMap((binding) => inner(binding.value, binding.file));
}

/** Covers `labels[KEY]`, `KEY in labels` and `const { [KEY]: value } = labels`. */
function findReads({ name: file, text, program }: ParsedFile, constants: Constants): KeyRead[] {
  const reads: KeyRead[] = [];
  const add = (map: Syntax, key: Syntax): void => {
    const expression = text.slice(map.start, map.end).toLowerCase();
    const word = MAP_NAME.exec(expression)?.[1];
    if (word && !OTHER_KIND.test(expression))
      reads.push(...textsOf(key, file, constants).map((one) => ({ place: word as Place, key: one, file })));
  };
  new Visitor({
    MemberExpression({ computed, object, property }) {
      if (computed) add(object, property);
    },
    BinaryExpression({ operator, left, right }) {
      if (operator === 'in') add(right, left);
    },
    VariableDeclarator({ id, init }) {
      for (const property of id.type === 'ObjectPattern' ? id.properties : [])
        if (init && property.type === 'Property' && (property.computed || property.key.type === 'Literal'))
          add(init, property.key);
    },
  }).visit(program);
  return reads;
}
