import test from 'ava';
import { ChangePublisher } from '../../../../runtime/host/change-publisher.js';
import type { PublishedCommit } from '../../../../runtime/host/group-commit.js';
import type { Committed } from '../../../../runtime/views/type-cache.js';
import type { ChangesMessage } from '../../../../schemas/messages/changes.js';

const logger = { debug() {}, info() {}, warn() {}, error() {} } as never;
const bytes = Buffer.from('{}');
const selectables = { labels: { app: 'web' } };

const aCommit = (kind: 'put' | 'delete' | 'marker'): PublishedCommit => {
  const token = { storeGeneration: 1, epoch: 1, incarnation: 'h' };
  const shared = { slot: 0, token, expected: 4 };
  const position = { storeGeneration: 1, revision: 5 };
  if (kind === 'marker')
    return { entry: { ...shared, key: undefined, write: { kind } }, ...position, object: undefined };
  const metadata = { name: 'x', uid: 'uid-x', resourceVersion: '', creationTimestamp: 'now' };
  const object = { kind: 'Pod', apiVersion: 'v1', metadata };
  return { entry: { ...shared, key: 'a/x', write: { kind, bytes }, selectables }, ...position, object };
};

function told(commit: PublishedCommit) {
  const messages: [ChangesMessage, ChangesMessage][] = [];
  const offered: Committed[] = [];
  const publish = (_: string, message: unknown, smaller?: () => unknown) =>
    void messages.push([message as ChangesMessage, smaller!() as ChangesMessage]);
  const own = { offer: (_: string, __: number, commits: readonly Committed[]) => void offered.push(...commits) };
  new ChangePublisher({ publish }, logger, own).committed('pods', [commit]);
  const [message, smaller] = messages[0]!;
  return { event: message.entries[0]!, smaller: smaller.entries[0]!, own: offered[0]! };
}

test('a change event includes all fields that readers index', (t) => {
  for (const kind of ['put', 'delete'] as const) {
    const { event, own } = told(aCommit(kind));
    t.like(event, { kind, key: 'a/x', uid: 'uid-x', selectables, previousRevision: 4 });
    t.like(own, { kind, key: 'a/x', uid: 'uid-x', selectables });
  }
});

test('the fallback event for an oversized object omits it, so that readers use the log', (t) => {
  t.deepEqual(told(aCommit('put')).smaller, { revision: 5, kind: 'put', key: 'a/x', previousRevision: 4 });
});

test('a marker has neither key nor object', (t) => {
  const { event } = told(aCommit('marker'));
  t.like(event, { kind: 'marker', key: undefined, bytes: undefined, uid: undefined });
});
