import { nkeys } from '@nats-io/nats-core';
import test from 'ava';
import { isSignedByUser, newUserKey, signAsUser } from '../../../bus/user-keys.js';

const { seed, publicKey } = newUserKey();
const data = Buffer.from('challenge');

test('a signature equals that of the NATS library, and is valid only for its data', (t) => {
  const signature = signAsUser(`${seed}\n`, data);
  t.deepEqual(signature, Buffer.from(nkeys.fromSeed(Buffer.from(seed)).sign(data)));
  t.true(isSignedByUser(publicKey, data, signature));
  t.false(isSignedByUser(publicKey, Buffer.from('another'), signature));
});

test('a damaged seed signs nothing', (t) => {
  t.throws(() => signAsUser(`${seed.slice(0, 10)}${seed[10] === 'A' ? 'B' : 'A'}${seed.slice(11)}`, data));
});
