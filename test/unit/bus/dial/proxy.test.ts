import test from 'ava';
import { chooseProxy, parseProxy, proxyVariablesOf } from '../../../../bus/dial/proxy.js';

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
  for (const entry of ['fd00::1', 'fd00:0::1', '[fd00::1]:443', 'fd00::/8']) t.true(isDirect(entry, 'fd00::1'), entry);
});

test('each scheme has its own variable, and only an explicit proxy applies to the loopback address', (t) => {
  const variables = { httpsProxy: 'secure', httpProxy: 'socks5h://plain', noProxy: '.example.com' };
  const at = (hostname: string) => ({ hostname, port: 80 });
  t.like(chooseProxy(variables, at('example.com')), { hostname: 'secure', port: 80 });
  t.like(chooseProxy(variables, at('example.com'), 'http'), { hostname: 'plain', port: 1080 });
  t.is(chooseProxy({ ...variables, httpProxy: '' }, at('example.com'), 'http'), undefined);
  for (const hostname of ['localhost', '127.0.0.2', '::1', '::ffff:127.0.0.1', 'A.Example.com.']) {
    t.is(chooseProxy(variables, at(hostname)), undefined, hostname);
    t.is(chooseProxy('http://explicit', at(hostname))?.hostname, 'explicit');
  }
});

test('a password is percent-decoded, and an invalid URL is rejected without quoting it', (t) => {
  t.deepEqual(parseProxy('https://shop:p%40ss%2F@proxy'), {
    hostname: 'proxy',
    port: 443,
    scheme: 'https',
    login: ['shop', 'p@ss/'],
    source: 'HTTPS_PROXY',
  });
  for (const url of [
    'socks4://u:hidden@proxy',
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
