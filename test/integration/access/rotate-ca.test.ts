/** Rotates the API's CA key while a multi-process cluster is running. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { connect } from 'node:tls';
import test from 'ava';
import { parse } from 'yaml';
import { certificatesIn } from '../../../schemas/custom/ca-bundle.js';
import { ClusterProcesses, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

const why = whyNoCluster();
const check = why ? (title: string) => test.skip(`${title} (skipped: ${why})`, () => {}) : test;

const decoded = (data: string): string => Buffer.from(data, 'base64').toString();
const trustIn = (kubeconfig: string): string => decoded(/certificate-authority-data: (\S+)/.exec(kubeconfig)![1]!);
const answerTo = (kubeconfig: string) =>
  rawApi(kubeconfig)('GET', '/apis').then(
    ({ status }) => status,
    () => 'no trust',
  );

check(
  'a user with one new kubeconfig is served at every step, and the old key is rejected after the last',
  async (t) => {
    t.timeout(deadlineFor(240_000));
    const cluster = await ClusterProcesses.start({ hosts: 1 });
    t.teardown(() => cluster.stop());
    const rotate = (...step: string[]) => runTroupe(['certs', 'rotate-ca', ...step, '--store', cluster.redis.url]);
    const [first, hers] = [path.join(cluster.dataDirectory, 'first'), path.join(cluster.dataDirectory, 'hers')];
    copyFileSync(cluster.kubeconfig, first);
    const oldPem = trustIn(readFileSync(first, 'utf8'));
    const told = async () => {
      const data = async (key: string) =>
        (await rawApi(cluster.kubeconfig)('GET', `/api/v1/namespaces/${key}`)).body.data;
      return [
        (await data('default/configmaps/kube-root-ca.crt'))?.['ca.crt'],
        (await data('kube-system/configmaps/extension-apiserver-authentication'))?.['client-ca-file'],
        trustIn((await data('kube-public/configmaps/cluster-info')).kubeconfig),
      ];
    };
    const ownTrust = async () => trustIn(readFileSync(cluster.kubeconfig, 'utf8'));
    const allTrust = async (isWanted: (pem: string) => boolean) => {
      const pem = await until(ownTrust, isWanted);
      await until(told, (all) => all.every((one) => one === pem));
      return certificatesIn(pem);
    };

    await t.throwsAsync(rotate('finish'), { message: /troupe: the next rotation step is begin, not finish: .*\n$/ });
    await cluster.redis.control.hset('{troupe/}:cluster', 'format', '1');
    await t.throwsAsync(rotate('begin'), {
      message: /still uses storage format 1: .*upgrade finish` first\n$/,
    });
    await cluster.redis.control.hset('{troupe/}:cluster', 'format', '4');

    const runUser = (...words: string[]) => runTroupe(['user', ...words, '--kubeconfig', cluster.kubeconfig]);
    await allTrust(Boolean);
    await runUser('add', 'bob', '--out', `${hers}.bob`);

    t.regex((await rotate('begin')).stdout, /server certificates are still signed by the old one/);
    const [, newPem] = await allTrust((pem) => certificatesIn(pem).length === 2);
    t.false(new X509Certificate(newPem!).verify(new X509Certificate(oldPem).publicKey));
    await runUser('add', 'ann', '--out', hers);
    t.deepEqual([await answerTo(first), await answerTo(hers)], [200, 200]);

    await rotate('switch');
    await allTrust((pem) => pem.startsWith(newPem!));
    t.deepEqual([await answerTo(first), await answerTo(hers)], ['no trust', 200]);

    const { user } = parse(readFileSync(first, 'utf8')).users[0];
    const old = { cert: decoded(user['client-certificate-data']), key: decoded(user['client-key-data']), ca: newPem };
    const place = { host: '127.0.0.1', port: Number(new URL(cluster.url).port) };
    const asOld = async () => {
      const socket = connect({ ...place, ...old }).on('error', () => {});
      t.teardown(() => void socket.destroy());
      socket.write('GET /api/v1/namespaces?watch=1 HTTP/1.1\r\nHost: localhost\r\n\r\n');
      const [answer] = await once(socket, 'data');
      return { socket: socket.resume(), status: String(answer).split(' ')[1] };
    };
    const watch = await asOld();
    t.is(watch.status, '200');
    await rotate('finish');
    t.deepEqual(await allTrust((pem) => certificatesIn(pem).length === 1), [newPem]);
    await until(async () => watch.socket.destroyed, Boolean);
    t.deepEqual([(await asOld()).status, await answerTo(hers)], ['401', 200]);
    const listed = await until(
      async () => (await runUser('list')).stdout,
      (text) => text.includes('invalid'),
    );
    t.regex(listed, /^ann .*\d\nbob .*invalid since a CA rotation$/m);
  },
);
