import test from 'ava';
import { reviewedSelectors } from '../../../../gateway/verbs/reviewed-selectors.js';

test('an access review accepts field and label selectors as raw text or as requirements', (t) => {
  const requirement = (key: string, operator: string, ...values: string[]) => ({ key, operator, values });
  const both = {
    fieldSelector: { requirements: [requirement('spec.nodeName', 'In', 'a'), requirement('x', 'NotIn', 'a,b')] },
    labelSelector: { requirements: [requirement('app', 'In', 'web', 'db'), requirement('old', 'DoesNotExist')] },
  };
  t.deepEqual(reviewedSelectors(both), {
    selectors: { fieldSelector: String.raw`spec.nodeName=a,x!=a\,b`, labelSelector: 'app in (db,web),!old' },
    errors: [],
  });
  const texts = { fieldSelector: { rawSelector: 'metadata.name=a' }, labelSelector: { rawSelector: 'app=' + '=web=' } };
  t.deepEqual(reviewedSelectors(texts), {
    selectors: { fieldSelector: 'metadata.name=a' },
    errors: ['spec.resourceAttributes.labelSelector ignored due to parse error'],
  });
  t.deepEqual(reviewedSelectors({}), { selectors: {}, errors: [] });
});

test('a requirement that a field selector cannot express is ignored and reported, and never narrows the review', (t) => {
  const several = { key: 'spec.nodeName', operator: 'In', values: ['a', 'b'] };
  const one = { key: 'metadata.name', operator: 'In', values: ['web'] };
  t.deepEqual(reviewedSelectors({ fieldSelector: { requirements: [{ key: 'y', operator: 'Exists' }] } } as never), {
    selectors: {},
    errors: ['spec.resourceAttributes.fieldSelector ignored due to parse error'],
  });
  t.deepEqual(reviewedSelectors({ fieldSelector: { requirements: [several, one] } } as never), {
    selectors: { fieldSelector: 'metadata.name=web' },
    errors: ['spec.resourceAttributes.fieldSelector partially ignored due to parse error'],
  });
});
