import test from 'ava';
import { serveStream } from '../../../../node-agent/pod/pod-streams.js';

test('a log request for a removed container reports the removal, not that it is waiting to start', async (t) => {
  const ended = { name: 'dump', containerID: 'docker://1', state: { terminated: { exitCode: 0 } } };
  const messageFor = async (status: object): Promise<string | undefined> => {
    const actor = {
      pod: { metadata: { name: 'backup' }, spec: { containers: [{ name: 'dump' }] } },
      status: () => status,
      container: () => undefined,
      waitingReason: () => undefined,
    };
    let end: Error | undefined;
    const stream = { close: (error?: Error) => void (end = error) };
    const open = { kind: 'logs', namespace: 'shop', pod: 'backup', uid: '', container: 'dump', options: {} };
    await serveStream({} as never, () => actor as never, open as never, stream as never);
    return end?.message;
  };
  t.is(
    await messageFor({ containerStatuses: [ended] }),
    'unable to retrieve container logs for docker://1: the container was removed',
  );
  t.is(await messageFor({}), 'container "dump" in pod "backup" is waiting to start: ContainerCreating');
});
