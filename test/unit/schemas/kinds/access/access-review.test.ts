import test from 'ava';
import {
  localSubjectAccessReview,
  selfSubjectAccessReview,
  subjectAccessReview,
} from '../../../../../schemas/kinds/access/access-review.js';
import { textsOf } from '../texts-of.js';

const resourceAttributes = { verb: 'get', resource: 'pods' };

test('a review needs either resource or non-resource attributes, and a user or group', (t) => {
  t.deepEqual(textsOf(selfSubjectAccessReview.validate({ spec: { resourceAttributes } })), []);
  const both = { resourceAttributes, nonResourceAttributes: { path: '/' } };
  t.deepEqual(textsOf(subjectAccessReview.validate({ metadata: { name: 'x' }, spec: both })), [
    'spec.nonResourceAttributes: Invalid value: {"path":"/"}: cannot be specified in combination with resourceAttributes',
    'spec.user: Invalid value: "": at least one of user or group must be specified',
    'metadata: Invalid value: {"name":"x"}: must be empty',
  ]);
  t.is(textsOf(selfSubjectAccessReview.validate({})).length, 1);
});

test('a LocalSubjectAccessReview is limited to its own namespace', (t) => {
  const spec = { user: 'anna', resourceAttributes: { ...resourceAttributes, namespace: 'other' } };
  t.deepEqual(textsOf(localSubjectAccessReview.validate({ metadata: { namespace: 'default' }, spec })), [
    'spec.resourceAttributes.namespace: Invalid value: "other": must match metadata.namespace',
  ]);
});
