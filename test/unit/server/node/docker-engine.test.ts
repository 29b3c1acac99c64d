import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createPlainServer, type RequestListener, type Server } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { ensureEngine, installEngine, findEngineProblem } from '../../../../server/node/runtimes/docker-engine.js';
import { Progress } from '../../../../server/process/progress.js';
import { packageManagerWith, softwareWith } from '../dependencies/fake-software.js';
import { tlsFiles } from '../../../harness/fixtures/tls-files.js';

async function listening(t: ExecutionContext, server: Server): Promise<{ host: string; port: number }> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => void server.close());
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
}

const ping: RequestListener = ({ url }, response) => response.writeHead(url === '/_ping' ? 200 : 404).end('OK');

test('a TLS engine is reachable only with the CA and client certificate from the certificate directory', async (t) => {
  const { certificatePem, keyPem, admin } = await tlsFiles();
  const options = { cert: certificatePem, key: keyPem, ca: admin.ca, requestCert: true, rejectUnauthorized: true };
  const address = await listening(t, createServer(options, ping));
  const certificates = mkdtempSync(path.join(tmpdir(), 'troupe-certificates-'));
  t.teardown(() => rmSync(certificates, { recursive: true }));
  t.regex(
    (await findEngineProblem({ ...address, certificates })) ?? '',
    /^no Docker Engine is reachable at tcp:.* \(.*certificate/,
  );
  writeFileSync(path.join(certificates, 'ca.pem'), admin.ca);
  writeFileSync(path.join(certificates, 'cert.pem'), admin.cert);
  writeFileSync(path.join(certificates, 'key.pem'), admin.key);
  t.is(await findEngineProblem({ ...address, certificates }), undefined);
  t.regex((await findEngineProblem(address)) ?? '', /^no Docker Engine is reachable/);
});

test('a server that is not a Docker Engine is distinguished from a closed port', async (t) => {
  const other = await listening(
    t,
    createPlainServer((_, response) => response.writeHead(404).end()),
  );
  t.regex((await findEngineProblem(other)) ?? '', /is not a Docker Engine$/);
  const gone = createPlainServer();
  const address = await listening(t, gone);
  gone.close();
  t.is(await findEngineProblem(address), `no Docker Engine is reachable at tcp://127.0.0.1:${address.port}`);
});

test('an explicitly configured engine that is unreachable is neither installed nor started', async (t) => {
  const dataDirectory = mkdtempSync(path.join(tmpdir(), 'troupe-engine-'));
  t.teardown(() => rmSync(dataDirectory, { recursive: true }));
  const docker = { socketPath: path.join(dataDirectory, 'none.sock') };
  const engine = await ensureEngine(docker, { assumeYes: false, dataDirectory, progress: new Progress() });
  t.deepEqual(engine, { kind: 'absent', reason: `no Docker Engine is reachable at unix://${docker.socketPath}` });
});

test('without a terminal, Docker is not installed unless --yes is given', async (t) => {
  const software = softwareWith({}, packageManagerWith('dnf', { 'moby-engine': '27.5.1' }));
  const why = await installEngine({ progress: new Progress(), software, assumeYes: false });
  t.is(why, 'dockerd is not installed (pass --yes to install it with dnf)');
});
