import test from 'ava';
import { AUTO_UPDATE, flowControlObjects } from '../../../../../schemas/kinds/flow-control/flow-control-objects.js';
import { reconcileFlowControlObject } from '../../../../../schemas/kinds/flow-control/reconcile-flow-control.js';

const named = (name: string, kind = 'FlowSchema'): any =>
  flowControlObjects.find((object) => object.metadata.name === name && object.kind === kind);

/** A stored copy of a built-in object with a modified spec. */
function changed(expected: any, autoUpdate: string | undefined, generation = 2): any {
  const metadata = { ...expected.metadata, generation, annotations: autoUpdate ? { [AUTO_UPDATE]: autoUpdate } : {} };
  return { ...expected, metadata, spec: { ...expected.spec, matchingPrecedence: 7 } };
}

const cases = [
  { title: 'follows', autoUpdate: 'true', precedence: 9900, says: 'true' },
  { title: 'has auto-update off is left unchanged', autoUpdate: 'false', precedence: 7, says: 'false' },
  {
    title: 'has no annotation and was never modified is reset',
    autoUpdate: undefined,
    generation: 1,
    precedence: 9900,
    says: 'true',
  },
  {
    title: 'has no annotation and was modified is left unchanged',
    autoUpdate: undefined,
    precedence: 7,
    says: 'false',
  },
  { title: 'has a non-boolean annotation keeps its modified spec', autoUpdate: 'yes', precedence: 7, says: 'false' },
];

for (const { title, autoUpdate, generation, precedence, says } of cases)
  test(`a suggested FlowSchema that ${title}`, (t) => {
    const expected = named('global-default');
    const next = reconcileFlowControlObject(changed(expected, autoUpdate, generation), expected);
    t.is(next['spec'].matchingPrecedence, precedence);
    t.is(next.metadata.annotations?.[AUTO_UPDATE], says);
    t.is(reconcileFlowControlObject(next, expected), next, 'a second reconciliation changes nothing');
  });

test('mandatory objects are always reset, except for the shares and lending of the exempt level', (t) => {
  const catchAll = named('catch-all');
  t.is(reconcileFlowControlObject(changed(catchAll, 'false'), catchAll)['spec'].matchingPrecedence, 10_000);
  const exempt = named('exempt', 'PriorityLevelConfiguration');
  const lending = { ...exempt, spec: { ...exempt.spec, exempt: { nominalConcurrencyShares: 5, lendablePercent: 50 } } };
  t.is(reconcileFlowControlObject(lending, exempt), lending);
  for (const object of flowControlObjects) t.is(reconcileFlowControlObject(object as any, object), object as any);
});
