import type { Expression } from './expression.js';

function childrenOf(node: Expression): readonly Expression[] {
  switch (node.kind) {
    case 'select':
      return [node.operand];
    case 'call':
      return node.target ? [node.target, ...node.args] : node.args;
    case 'list':
      return node.items;
    case 'map':
      return node.entries.flatMap(({ key, value }) => [key, value]);
    case 'object':
      return node.fields.map(({ value }) => value);
    case 'fold':
      return [node.range, node.start, node.condition, node.step, node.result];
    default:
      return [];
  }
}

/**
 * Visits each node once, even if it appears several times in the tree. Returning false from `visit` skips its children.
 */
export function walkExpression(root: Expression, visit: (node: Expression) => boolean | undefined): void {
  const seen = new Set<Expression>();
  const pending = [root];
  while (pending.length > 0) {
    const node = pending.pop()!;
    if (seen.has(node)) continue;
    seen.add(node);
    if (visit(node) !== false) pending.push(...childrenOf(node));
  }
}
