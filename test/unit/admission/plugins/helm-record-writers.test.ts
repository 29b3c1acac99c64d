import test from 'ava';
import { helmRecordWriters } from '../../../../admission/plugins/helm-record-writers.js';
import { formatWriters, HELM_WRITERS } from '../../../../schemas/helm/record-writers.js';

const recordBy = (...names: string[]) => ({
  metadata: {
    labels: { owner: 'helm' },
    annotations: { [HELM_WRITERS]: formatWriters(names.map((name) => ({ name, groups: [] }))) },
  },
});
const secondRound = (object: object, oldObject?: object) =>
  helmRecordWriters.change!({ object, oldObject, originator: { username: 'jane', groups: [] } } as never, 2) ?? object;

test('the second round notes the writer of a record that a webhook has labelled or changed, and keeps an acceptance', (t) => {
  t.like(secondRound(recordBy('root')), recordBy('jane'));
  t.like(secondRound({ ...recordBy('root'), data: { release: '' } }, recordBy('root')), recordBy('root', 'jane'));
  t.like(secondRound(recordBy('jane'), recordBy('bob')), recordBy('jane'));
});
