import test from 'ava';
import { compileExpression } from '../../../../schemas/cel/compile-expression.js';
import { adapterOf } from '../../../../schemas/cel/types/adapt.js';
import { declare } from '../../../../schemas/cel/types/declared.js';

const schema = {
  type: 'object',
  properties: {
    a: { type: 'integer' },
    b: { type: 'integer' },
    text: { type: 'string', maxLength: 100 },
    list: { type: 'array', maxItems: 10, items: { type: 'string', maxLength: 20 } },
  },
};

const variables = new Map([['self', declare(schema, false, 'selfType')!]]);

function evaluate(text: string, self: unknown, budget: number) {
  const compiled = compileExpression(text, variables);
  if ('errors' in compiled) throw new Error(compiled.errors);
  const { expression } = compiled;
  return { costMax: expression.costMax, evaluation: expression.evaluate([adapterOf(schema)(self)], budget) };
}

test('estimated and actual costs match those of Kubernetes', (t) => {
  const cases: Readonly<Record<string, readonly [estimated: number, real: number]>> = {
    'self.a <= self.b': [5, 5],
    "self.list.all(x, x != 'zz')": [53, 18],
    "self.list.map(x, x + 'a').size() == 3": [235, 47],
    'self.list == self.list': [5, 5],
    'self.text + self.text == self.text': [126, 14],
    "sets.contains(self.list, ['a', 'b'])": [33, 9],
  };
  const self = { a: 1, b: 2, text: 'hello world, hello world', list: ['a', 'bb', 'ccc'] };
  for (const [text, expected] of Object.entries(cases)) {
    const { costMax, evaluation } = evaluate(text, self, 1000);
    t.deepEqual([costMax, evaluation.cost], expected, text);
  }
});

test('expensive expressions are cancelled when they exceed the cost budget', (t) => {
  const self = { a: 7, text: 'a'.repeat(1_000_000), list: Array.from({ length: 100_000 }, (_, i) => `${i}`) };
  const doubled = (times: number) => `optional.of([1])${'.optMap(a, a + a)'.repeat(times)}.value()`;
  const greedy = [
    'self.list.all(x, self.list.all(y, x.size() + y.size() > 0))',
    "self.list.all(x, self.text + x != '')",
    'self.list.all(x, self.list + self.list == self.list + [x] || true)',
    "self.text.replace('a', self.text).size() > 0",
    "self.text.split('').size() > 0",
    "'%s%s%s'.format([self.text, self.text, self.text]).size() > 0",
    "self.text.findAll('.*b|a').size() > 0",
    'self.text.matches(self.text)',
    'lists.range(1000000000).size() > 0',
    'self.list.sort().size() > 0',
    'self.list.map(x, self.list.map(y, [x, y])).size() > 0',
    `${doubled(60)} == ${doubled(60)}`,
  ];
  for (const text of greedy) {
    const { evaluation } = evaluate(text, self, 50_000);
    t.true('failure' in evaluation && evaluation.isOverBudget, text);
    t.is('failure' in evaluation && evaluation.failure, 'operation cancelled: actual cost limit exceeded', text);
  }
});
