import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { hasInvalidCertificate, ensureFleetCertificates } from '../../../../fleet/state/fleet-ca.js';
import { hashCaKey } from '../../../../schemas/fleet/join-token.js';
import { FleetDirectory } from '../../../../fleet/state/fleet-directory.js';
import { describeDamagedCa, findReissuable } from '../../../../fleet/state/stored-pems.js';
import { makeCertificate } from '../../../../gateway/access/certificate.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const dayMs = 86_400_000;
const fleet: Fleet = {
  format: 1,
  cluster: 'troupe',
  clusterId: 'a1',
  machine: 'm1',
  data: '/nowhere',
  controlMachines: [{ name: 'm1', address: '10.0.0.1' }],
  ports: { redis: 1, nats: 2, natsRoutes: 3, api: 4, join: 5, keeper: 6 },
  storeAddress: { address: '10.0.0.100', interface: 'eth0' },
};

test('a machine renews its certificate under the same CA key, even after years offline', (t) => {
  const folder = new FleetDirectory(path.join(mkdtempSync(path.join(tmpdir(), 'troupe-fleet-')), 'fleet.json'));
  t.teardown(() => rmSync(folder.directory, { recursive: true }));
  const ports = { clock: new ManualClock(), random: new SystemRandom() };
  const keep = () => ensureFleetCertificates(folder, fleet, ports);
  t.true(keep());
  t.false(keep());
  const authority = new X509Certificate(folder.secret('ca'));
  const hash = hashCaKey(folder.secret('ca'));
  const shown = () => new X509Certificate(folder.secret('certificate'));
  for (const address of ['127.0.0.1', '10.0.0.1', '10.0.0.100']) t.is(shown().checkIP(address), address);
  for (const days of [250, 30 * 365]) {
    ports.clock.jump(days * dayMs);
    t.true(keep());
    t.true(Date.parse(shown().validTo) - ports.clock.now() > 300 * dayMs);
    t.true(shown().verify(authority.publicKey) && shown().checkIssued(authority));
    t.is(hashCaKey(folder.secret('ca')), hash, 'join tokens identify the CA by its key');
  }
  t.true(Date.parse(new X509Certificate(folder.secret('ca')).validTo) > ports.clock.now());
});

test('a machine reissues certificates that are not yet valid, also a CA certificate of an earlier version', (t) => {
  const folder = new FleetDirectory(path.join(mkdtempSync(path.join(tmpdir(), 'troupe-fleet-')), 'fleet.json'));
  t.teardown(() => rmSync(folder.directory, { recursive: true }));
  const nowMs = Date.UTC(2027, 0, 1);
  const keepAt = (ms: number) =>
    ensureFleetCertificates(folder, fleet, { clock: new ManualClock(ms), random: new SystemRandom() });
  const dates = { notBeforeMs: nowMs + dayMs, notAfterMs: nowMs + 3651 * dayMs, serial: new Uint8Array(16) };
  const early = makeCertificate({ commonName: 'troupe-fleet-ca', use: 'ca', ...dates });
  folder.writeSecret('ca', early.certificatePem);
  folder.writeSecret('caKey', early.keyPem);
  keepAt(nowMs + 2 * dayMs);
  t.true(hasInvalidCertificate(folder, nowMs));
  t.true(keepAt(nowMs));
  t.false(hasInvalidCertificate(folder, nowMs));
  t.is(hashCaKey(folder.secret('ca')), hashCaKey(early.certificatePem));
  t.true(keepAt(nowMs + 300 * dayMs));
  t.false(hasInvalidCertificate(folder, nowMs), 'nodes with the right time still accept it');
  keepAt(0);
  t.true(keepAt(nowMs));
  t.false(hasInvalidCertificate(folder, nowMs));
  folder.writeSecret('key', early.keyPem);
  t.true(keepAt(nowMs), 'a key that does not match the certificate');
  t.false(keepAt(nowMs));
});

test('damaged and missing files are reissued under the same CA key, and damage to that key names its file', (t) => {
  const directory = new FleetDirectory(path.join(mkdtempSync(path.join(tmpdir(), 'troupe-fleet-')), 'fleet.json'));
  t.teardown(() => rmSync(directory.directory, { recursive: true }));
  const ensure = () =>
    ensureFleetCertificates(directory, fleet, { clock: new ManualClock(), random: new SystemRandom() });
  ensure();
  const authority = new X509Certificate(directory.secret('ca'));
  for (const name of ['certificate', 'key', 'ca'] as const)
    for (const text of ['', directory.secret(name).slice(0, 90), undefined]) {
      if (text === undefined) rmSync(directory.path(name));
      else directory.writeSecret(name, text);
      t.deepEqual(findReissuable(directory), [directory.path(name)]);
      t.false(hasInvalidCertificate(directory, new ManualClock().now()));
      t.deepEqual([ensure(), ensure(), findReissuable(directory)], [true, false, []]);
      t.true(new X509Certificate(directory.secret('certificate')).verify(authority.publicKey));
    }
  directory.writeSecret('caKey', '');
  t.false(ensure(), 'the machine runs for as long as it needs no certificate');
  const message = /ca\.key is missing or damaged: copy it/;
  t.regex(describeDamagedCa(directory, fleet)!, message);
  directory.writeSecret('ca', '');
  t.throws(ensure, { message });
  t.regex(describeDamagedCa(directory, { ...fleet, machine: 'w1' })!, /ca\.crt is missing or damaged/);
});
