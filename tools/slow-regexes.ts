/** Finds the regular expressions of a source file whose cost grows faster than their input, with scslre. */
import { type Argument, parseSync, type TemplateLiteral, Visitor } from 'oxc-parser';
import { analyse, type Literal } from 'scslre';

type Constants = ReadonlyMap<string, Argument>;

/** Stands for a part of a pattern that is known only at run time. */
const UNKNOWN = 'x';
const CONSTANTS_DEPTH_MAX = 10;

/** Returns each as `/source/flags`. Covers literals, and `new RegExp` of text that the file defines. */
export function findSlowRegexes(file: string, text: string): string[] {
  const literals: Literal[] = [];
  const constants = new Map<string, Argument>();
  const constructed: (readonly Argument[])[] = [];
  new Visitor({
    Literal(node) {
      if ('regex' in node) literals.push({ source: node.regex.pattern, flags: node.regex.flags });
    },
    VariableDeclarator({ id, init }) {
      if (id.type === 'Identifier' && init) constants.set(id.name, init);
    },
    NewExpression({ callee, arguments: args }) {
      if (callee.type === 'Identifier' && callee.name === 'RegExp') constructed.push(args);
    },
  }).visit(parseSync(file, text).program);
  for (const [source, flags] of constructed)
    literals.push({ source: textOf(source, constants), flags: textOf(flags, constants).replace(UNKNOWN, '') });
  return literals.filter(isSlow).map(({ source, flags }) => `/${source}/${flags}`);
}

function isSlow(literal: Literal): boolean {
  // Only a quantifier without an upper bound can be slow. A sticky expression is not tried at each position.
  if (!/[*+]|,\}/.test(literal.source)) return false;
  return analyse(literal, { maxReports: 1, reportTypes: { Move: !literal.flags.includes('y') } }).reports.length > 0;
}

function textOf(node: Argument | undefined, constants: Constants, depth = 0): string {
  if (!node || depth > CONSTANTS_DEPTH_MAX) return UNKNOWN;
  const inner = (part: Argument | undefined): string => textOf(part, constants, depth + 1);
  const fill = ({ quasis, expressions }: TemplateLiteral, form: 'raw' | 'cooked'): string =>
    quasis.map(({ value, tail }, i) => `${value[form]}${tail ? '' : inner(expressions[i])}`).join('');
  if (node.type === 'Literal') return String(node.value);
  if (node.type === 'Identifier') return inner(constants.get(node.name));
  if (node.type === 'TemplateLiteral') return fill(node, 'cooked');
  if (node.type === 'TaggedTemplateExpression') return fill(node.quasi, 'raw');
  if (node.type === 'BinaryExpression' && node.operator === '+') return inner(node.left) + inner(node.right);
  return UNKNOWN;
}
