/** If HAProxy's directory is on a disk, the content of its files is in shared memory. */
import { randomUUID } from 'node:crypto';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { ProxyDirectory } from '../../../../node-agent/ingress-proxy/haproxy/proxy-directory.js';
import { removeIngressProxy } from '../../../../node-agent/ingress-proxy/remove-ingress-proxy.js';
import { isInMemory } from '../../../../runtime/process/memory-file-systems.js';
import { SharedMemory } from '../../../../node-agent/volumes/shared-memory.js';
import { onLinux } from '../../../harness/skip-if.js';

const filesWith = (key: string) => new Map(Object.entries({ 'site.pem': key, 'haproxy.cfg': 'global' }));

function aDirectory(t: ExecutionContext, memory = new SharedMemory(randomUUID())) {
  const directory = new ProxyDirectory(mkdtempSync('/var/tmp/troupe-proxy-'), memory);
  const shared = memory.open()!;
  t.teardown(() => {
    for (const each of [directory.path, shared]) rmSync(each, { recursive: true, force: true });
  });
  const activate = (key: string): void => {
    directory.writeNext(filesWith(key), false);
    directory.activateStaged();
  };
  const edge = path.join(shared, 'edge');
  const stored = () => readdirSync(edge).map((name) => readFileSync(path.join(edge, name), 'utf8'));
  return { directory, shared, activate, stored: () => stored().toSorted() };
}

onLinux('a key is in memory, a staged one does not replace it, and a replaced one is deleted', async (t) => {
  const { directory, activate, stored } = aDirectory(t);
  activate('key 1');
  t.true(isInMemory(path.join(directory.path, 'site.pem')));
  directory.writeNext(filesWith('rejected key'), true);
  t.is(readFileSync(path.join(directory.next, 'haproxy.cfg'), 'utf8'), 'global');
  t.is(directory.read('site.pem'), 'key 1');
  activate('key 2');
  t.is(directory.read('site.pem'), 'key 2');
  t.deepEqual(stored(), ['global', 'key 2']);
  await removeIngressProxy(directory.path);
  t.deepEqual(stored(), []);
});

onLinux('unchanged files are written again after shared memory was emptied', (t) => {
  const { directory, activate, shared } = aDirectory(t);
  activate('key');
  rmSync(shared, { recursive: true });
  activate('key');
  t.is(directory.read('site.pem'), 'key');
});

onLinux('if the usual directory in shared memory is open to others, a key goes to another one in memory', (t) => {
  const clusterId = randomUUID();
  const taken = `/dev/shm/troupe-${clusterId}`;
  mkdirSync(taken);
  chmodSync(taken, 0o777);
  t.teardown(() => rmSync(taken, { recursive: true, force: true }));
  const { directory, activate, shared } = aDirectory(t, new SharedMemory(clusterId));
  activate('key');
  t.true(isInMemory(path.join(directory.path, 'site.pem')));
  t.deepEqual(readdirSync(taken), []);
  rmSync(taken, { recursive: true });
  t.is(new SharedMemory(clusterId).open(), shared, 'the next agent finds it');
});

onLinux('without shared memory, no key is written', (t) => {
  const memory = new SharedMemory(randomUUID());
  const { directory, activate } = aDirectory(t, memory);
  memory.open = () => undefined;
  t.throws(() => activate('key'), { message: /mount a writable tmpfs at \/dev\/shm/ });
  t.deepEqual(readdirSync(directory.next), []);
});

onLinux('the removal of the proxy spares the target of a link that Troupe has not written', async (t) => {
  const { directory, activate, shared } = aDirectory(t);
  activate('key');
  const other = path.join(shared, 'other');
  writeFileSync(other, 'kept');
  symlinkSync(other, path.join(directory.path, 'other.pem'));
  await removeIngressProxy(directory.path);
  t.is(readFileSync(other, 'utf8'), 'kept');
});
