import test from 'ava';
import { findSchemaViolation } from '../../../../schemas/apply/check-applied.js';
import { resourceValues } from '../../../../schemas/custom/resource-values.js';

test('a custom resource can be applied with owner references, whose fields are checked', (t) => {
  const schema = resourceValues({ ownership: 'granular', fieldOf: () => undefined });
  const owner = {
    apiVersion: 'v1',
    kind: 'Namespace',
    name: 'shop',
    uid: '1',
    controller: true,
    blockOwnerDeletion: false,
  };
  const violationOf = (more: object) =>
    findSchemaViolation({ metadata: { ownerReferences: [{ ...owner, ...more }] } }, schema);
  t.is(violationOf({}), undefined);
  t.is(violationOf({ other: 1 }), '.metadata.ownerReferences[uid="1"].other: field not declared in schema');
  t.regex(violationOf({ controller: 'yes' })!, /controller: expected boolean/);
});
