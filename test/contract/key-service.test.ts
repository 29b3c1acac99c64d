import test from 'ava';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { GrpcKeyService } from '../../runtime/snapshots/encryption/kms/grpc-key-service.js';
import { keyServiceServer, silentSocket } from '../harness/servers/key-service-server.js';

const ports = { clock: new SystemClock(), random: new SystemRandom() };

test('a KMS plugin encrypts and decrypts over its socket, and its errors are reported', async (t) => {
  const socket = await keyServiceServer(t);
  const service = new GrpcKeyService({ name: 'cloud', socket, timeoutMs: 3_000 }, ports);
  t.is(await service.currentKeyId(), 'key-1');
  const clear = Buffer.from('0123456789abcdef0123456789abcdef');
  const sealed = await service.encrypt(clear);
  t.deepEqual(sealed.annotations, { 'a.test': Buffer.from([0, 255]) });
  t.not(Buffer.from(sealed.ciphertext).toString(), clear.toString());
  t.deepEqual(Buffer.from(await service.decrypt(sealed)), clear);
  const where = `KMS plugin "cloud" at ${socket} failed: `;
  await t.throwsAsync(service.decrypt({ ...sealed, keyId: 'other' }), { message: `${where}no such key` });
  const silent = new GrpcKeyService({ name: 'cloud', socket: await silentSocket(t), timeoutMs: 50 }, ports);
  await t.throwsAsync(silent.currentKeyId(), { message: /the request timed out$/ });
  const nowhere = new GrpcKeyService({ name: 'cloud', socket: `${socket}.gone`, timeoutMs: 3_000 }, ports);
  await t.throwsAsync(nowhere.currentKeyId(), { message: /^KMS plugin "cloud" at .* failed: connect ENOENT/ });
});
