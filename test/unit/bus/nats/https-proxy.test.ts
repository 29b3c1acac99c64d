import test from 'ava';
import { chooseProxy, parseProxy, proxyVariablesOf } from '../../../../bus/nats/https-proxy.js';

test('NO_PROXY matches domains, addresses, ports and CIDRs', (t) => {
  const isDirect = (noProxy: string, hostname: string) =>
    chooseProxy({ httpsProxy: 'proxy:3128', noProxy }, { hostname, port: 443 }) === undefined;
  for (const entry of ['*', 'example.com', '.example.com', '*.example.com', 'a, HUB.example.com:443'])
    t.true(isDirect(entry, 'hub.example.com'), entry);
  for (const entry of ['', ',', 'ample.com', 'example.com:80', '10.0.0.0/8'])
    t.false(isDirect(entry, 'hub.example.com'), entry);
  for (const entry of ['10.1.2.3', '10.0.0.0/8', '10.1.2.3:443']) t.true(isDirect(entry, '10.1.2.3'), entry);
  for (const entry of ['2.3', '10.2.0.0/16', '10.0.0.0/99', 'fd00::/8', 'x/8'])
    t.false(isDirect(entry, '10.1.2.3'), entry);
  for (const entry of ['fd00::1', '[fd00::1]:443', 'fd00::/8']) t.true(isDirect(entry, 'fd00::1'), entry);
});

test('a password is percent-decoded, and an invalid URL is rejected without quoting it', (t) => {
  t.deepEqual(parseProxy('https://shop:p%40ss%2F@proxy'), {
    hostname: 'proxy',
    port: 443,
    isTls: true,
    authorization: `Basic ${btoa('shop:p@ss/')}`,
  });
  for (const url of [
    'socks5://u:hidden@proxy',
    'http://u:1#hidden@proxy',
    'http://u:hidden%@proxy',
    'http://u:hidden@',
  ])
    t.notRegex(t.throws(() => parseProxy(url), { message: /not a valid proxy URL/ }).message, /hidden/);
});

test('lowercase variables apply unless the uppercase ones are set', (t) => {
  t.deepEqual(proxyVariablesOf({ HTTPS_PROXY: 'a', https_proxy: 'b', no_proxy: 'c' }), {
    httpsProxy: 'a',
    noProxy: 'c',
  });
  t.is(proxyVariablesOf({ HTTPS_PROXY: '', NO_PROXY: 'c' }), undefined);
});
