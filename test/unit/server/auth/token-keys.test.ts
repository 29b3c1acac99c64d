import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { parseTokenRules } from '../../../../server/auth/token-keys.js';

test('token keys are read from private and public key files, and invalid values name their flag', (t) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-keys-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const file = (name: string, text: string) => {
    writeFileSync(path.join(folder, name), text);
    return path.join(folder, name);
  };
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-384' });
  const secret = file('sa.key', privateKey.export({ type: 'sec1', format: 'pem' }) as string);
  const open = publicKey.export({ type: 'spki', format: 'pem' }) as string;
  const known = file('sa.pub', `${open}\n${open}`);
  const rules = parseTokenRules({ serviceAccountSigningKeyFile: secret, serviceAccountKeyFile: [known, secret] });
  t.is(rules.signer?.type, 'private');
  t.deepEqual(
    rules.verifiers?.map(({ type }) => type),
    ['public', 'public', 'public'],
  );
  const curve = '-----BEGIN EC PARAMETERS-----\nBgUrgQQAIg==\n-----END EC PARAMETERS-----\n';
  const mixed = file('mixed.pem', curve + open + (privateKey.export({ type: 'sec1', format: 'pem' }) as string));
  t.true(
    parseTokenRules({ serviceAccountSigningKeyFile: mixed, serviceAccountKeyFile: [mixed] }).signer?.equals(privateKey),
  );

  const weak = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;
  const flag = '--service-account-signing-key-file';
  for (const [name, why] of [
    [known, 'signing needs the private key, not the public one'],
    [file('empty', 'x'), 'no PEM-encoded key found'],
    [file('ed25519', weak), 'cannot sign tokens with a key of type ed25519: use RSA, or EC with P-256, P-384 or P-521'],
  ] as const)
    t.throws(() => parseTokenRules({ serviceAccountSigningKeyFile: name }), { message: `${flag} ${name}: ${why}` });
  t.throws(() => parseTokenRules({ serviceAccountIssuer: ['https://x y'] }), {
    message: '--service-account-issuer https://x y: not a valid URL',
  });
  t.is(parseTokenRules({ serviceAccountMaxTokenExpiration: '24h' }).secondsMax, 86_400);
  t.throws(() => parseTokenRules({ serviceAccountMaxTokenExpiration: '5m' }), {
    message: /between 1 hour and 2\^32 seconds/,
  });
  t.throws(() => parseTokenRules({ serviceAccountJwksUri: 'http://a' }), {
    message: '--service-account-jwks-uri http://a: not a valid https URL',
  });
});
