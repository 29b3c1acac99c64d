import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import Docker from 'dockerode';
import {
  resolveDockerAddress,
  type DockerSettings,
  systemSocket,
} from '../../../../server/node/runtimes/docker-address.js';
import { type DockerAddress, dockerHostOf, dockerOptions } from '../../../../node-agent/containers/docker-address.js';

function aFolder(t: ExecutionContext): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-docker-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  return folder;
}

const choice = (settings: Partial<DockerSettings>, kept?: DockerAddress): DockerAddress =>
  resolveDockerAddress(kept, { configDirectory: '/not/there', sockets: [], ...settings });

test('DOCKER_HOST specifies a socket or a TCP address, and DOCKER_TLS_VERIFY enables TLS', (t) => {
  t.deepEqual(choice({ host: 'unix:///run/x.sock' }), { socketPath: '/run/x.sock' });
  t.deepEqual(choice({ host: 'unix://' }), { socketPath: systemSocket });
  t.deepEqual(choice({ host: 'tcp://127.0.0.1:4000' }), { host: '127.0.0.1', port: 4000 });
  t.deepEqual(choice({ host: '127.0.0.1:4000' }), { host: '127.0.0.1', port: 4000 });
  t.deepEqual(choice({ host: 'tcp://[::1]' }), { host: '::1', port: 2375 });
  t.deepEqual(choice({ host: 'tcp://localhost', certificates: '/certs' }), { host: 'localhost', port: 2375 });
  const verified = { host: 'tcp://localhost', tlsVerify: '1' };
  t.deepEqual(choice({ ...verified, certificates: '/certs' }), {
    host: 'localhost',
    port: 2376,
    certificates: '/certs',
  });
  t.deepEqual(choice(verified), { host: 'localhost', port: 2376, certificates: '/not/there' });
  for (const host of ['ssh://me@there', 'npipe:////./pipe/docker_engine', 'tcp://'])
    t.throws(() => choice({ host }), { message: /^unsupported Docker host .*: use unix:\/\/\/PATH or tcp:/ });
});

test('without DOCKER_HOST, the persisted engine wins, then the current context, then an existing socket', (t) => {
  const configDirectory = aFolder(t);
  const kept = { socketPath: '/kept.sock' };
  const id = createHash('sha256').update('rootless').digest('hex');
  const meta = path.join(configDirectory, 'contexts', 'meta', id);
  mkdirSync(meta, { recursive: true });
  writeFileSync(path.join(meta, 'meta.json'), '{"Endpoints":{"docker":{"Host":"unix:///run/user/1000/docker.sock"}}}');
  const rootless = { socketPath: '/run/user/1000/docker.sock' };
  t.deepEqual(choice({ configDirectory, context: 'rootless' }, kept), rootless);
  const sockets = ['/not/there.sock', configDirectory];
  t.deepEqual(choice({ configDirectory, sockets }), { socketPath: configDirectory });
  t.deepEqual(choice({ configDirectory, sockets: ['/not/there.sock'] }), { socketPath: systemSocket });
  writeFileSync(path.join(configDirectory, 'config.json'), '{"currentContext":"rootless"}');
  t.deepEqual(choice({ configDirectory, sockets }), rootless);
  t.deepEqual(choice({ configDirectory, sockets }, kept), kept);
  t.deepEqual(choice({ configDirectory, host: 'unix:///other.sock' }, kept), { socketPath: '/other.sock' });
  t.deepEqual(choice({ configDirectory, context: 'default', sockets }), { socketPath: configDirectory });
  t.throws(() => choice({ configDirectory, context: 'gone' }), { message: /context "gone" not found/ });
});

test('dockerode uses the given address, regardless of DOCKER_HOST', (t) => {
  const before = process.env['DOCKER_HOST'];
  t.teardown(() => (before === undefined ? delete process.env['DOCKER_HOST'] : (process.env['DOCKER_HOST'] = before)));
  const reached = (address: DockerAddress) => {
    const { host, port, socketPath, protocol } = new Docker(dockerOptions(address)).modem as unknown as Record<
      string,
      unknown
    >;
    return { host, port, socketPath, protocol };
  };
  for (const elsewhere of ['tcp://127.0.0.1:1', 'unix:///elsewhere.sock']) {
    process.env['DOCKER_HOST'] = elsewhere;
    t.like(reached({ socketPath: '/here.sock' }), { host: undefined, socketPath: '/here.sock', protocol: 'http' });
    t.like(reached({ host: '127.0.0.1', port: 2 }), { host: '127.0.0.1', port: 2, protocol: 'http' });
  }
});

test('an address is formatted in DOCKER_HOST syntax', (t) => {
  for (const host of ['unix:///run/x.sock', 'tcp://127.0.0.1:4000', 'tcp://[::1]:2375'])
    t.is(dockerHostOf(choice({ host })), host);
});
