import test from 'ava';
import { helmRecordWriters } from '../../../../../features/helm/admission/helm-record-writers.js';
import { formatWriters, HELM_WRITERS, UNKNOWN_WRITER } from '../../../../../schemas/helm/record-writers.js';

const recordBy = (...names: string[]) => ({
  metadata: {
    labels: { owner: 'helm' },
    annotations: { [HELM_WRITERS]: formatWriters(names.map((name) => ({ name, groups: [] }))) },
  },
});
const plugin = helmRecordWriters({ authorize: () => ({ allowed: false, reason: '' }) });
const secondRound = async (object: object, oldObject?: object, warnings: string[] = []) =>
  (await plugin.change!({ object, oldObject, warnings, originator: { username: 'jane', groups: [] } } as never, 2)) ??
  object;

test('the second round notes the writer of a record that a webhook has labelled or changed, and keeps an acceptance', async (t) => {
  t.like(await secondRound(recordBy('root')), recordBy('jane'));
  t.like(await secondRound({ ...recordBy('root'), data: { release: '' } }, recordBy('root')), recordBy('root', 'jane'));
  t.like(await secondRound(recordBy('jane'), recordBy('bob')), recordBy('jane'));
});

test('a mistyped acceptance changes nothing, and gets a warning', async (t) => {
  const warnings: string[] = [];
  const mistyped = { metadata: { ...recordBy().metadata, annotations: { [HELM_WRITERS]: 'acept' } } };
  t.like(await secondRound(mistyped, recordBy('bob'), warnings), recordBy('bob'));
  t.deepEqual(warnings, ['helm.troupe.dev/writers can only be set to "accept"']);
});

test('a stored record that names no writer keeps an unknown one when it is changed', async (t) => {
  const stored = { metadata: { labels: { owner: 'helm' } } };
  t.like(await secondRound({ ...stored, data: { release: '' } }, stored), recordBy(UNKNOWN_WRITER.name, 'jane'));
});
