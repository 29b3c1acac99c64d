import test from 'ava';
import { Command } from 'commander';
import {
  type IngressProxyFlags,
  proxySettingsOf,
  withIngressProxyFlags,
} from '../../../../server/flags/ingress-proxy-flags.js';

function settingsOf(...words: string[]) {
  const command = withIngressProxyFlags(new Command().exitOverride().configureOutput({ writeErr: () => {} }));
  return proxySettingsOf(command.parse(words, { from: 'user' }).opts<IngressProxyFlags>());
}

test('the flags of the ingress proxy become its settings', (t) => {
  const words = `--edge-trusted-proxies=10.1.2.3/8,2001:db8::1 --edge-proxy-protocol=none --edge-hsts=off
    --edge-max-header-size=64K --edge-max-headers=500 --edge-underscores-in-headers=on`;
  t.deepEqual(settingsOf(...words.split(/\s+/)), {
    trustedProxies: ['10.0.0.0/8', '2001:db8::1/128'],
    proxyProtocol: [],
    hsts: 'off',
    headerBytesMax: 65_536,
    headersMax: 500,
    allowsUnderscores: true,
  });
});

test('an invalid value is rejected with its flag and the fix', (t) => {
  const invalid = [
    '--edge-trusted-proxies=',
    '--edge-trusted-proxies=lb.example',
    '--edge-proxy-protocol=10.0.0.0/8 }\nbind :81',
    '--edge-hsts=on',
    '--edge-max-header-size=64',
    '--edge-max-headers=0',
    '--edge-underscores-in-headers=yes',
  ];
  for (const word of invalid)
    t.throws(() => settingsOf(word), { message: new RegExp(`${word.split('=')[0]}.*Use `, 's') }, word);
});
