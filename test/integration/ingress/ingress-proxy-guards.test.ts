/**
 * Request smuggling: raw requests that a proxy and a pod could parse differently. No pod may receive a request that is
 * meant for another.
 */
import { once } from 'node:events';
import http from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import test from 'ava';
import { findServer } from '../../harness/programs/debian-binary.js';
import { anIngress, aService, routingTableOf } from '../../harness/fixtures/ingress-fixtures.js';
import { IngressProxyFixture } from '../../harness/cluster/ingress-proxy-fixture.js';

const found = findServer('haproxy');
if (found.binary === undefined) test.skip(`requests cannot be smuggled: ${found.why}`, () => {});
else run(found.binary);

/** `/own` and b.example belong to another tenant. */
const OWN = 'GET /own HTTP/1.1\r\nHost: a.example\r\n\r\n';
const post = (...headers: string[]) => ['POST / HTTP/1.1', 'Host: a.example', ...headers, '', ''].join('\r\n');
const get = (...lines: string[]) => [...lines, '', ''].join('\r\n');

const cases: Readonly<Record<string, string>> = {
  'Content-Length before Transfer-Encoding': `${post('Content-Length: 6', 'Transfer-Encoding: chunked')}0\r\n\r\n${OWN}`,
  'Transfer-Encoding before Content-Length': `${post('Transfer-Encoding: chunked', `Content-Length: ${OWN.length}`)}${OWN}`,
  'two lengths': `${post('Content-Length: 0', `Content-Length: ${OWN.length}`)}${OWN}`,
  'a list of lengths': `${post(`Content-Length: 0, ${OWN.length}`)}${OWN}`,
  'a length with a sign': `${post(`Content-Length: +${OWN.length}`)}${OWN}`,
  'a space before the colon': `${post('Transfer-Encoding : chunked', `Content-Length: ${OWN.length}`)}${OWN}`,
  'an unknown encoding': `${post('Transfer-Encoding: xchunked', 'Content-Length: 5')}0\r\n\r\n${OWN}`,
  'two Transfer-Encoding headers': `${post('Transfer-Encoding: chunked', 'Transfer-Encoding: identity')}0\r\n\r\n${OWN}`,
  'a folded header': `${post('X-Fold: a', ' Transfer-Encoding: chunked', 'Content-Length: 5')}0\r\n\r\n${OWN}`,
  'a malformed chunk size': `${post('Transfer-Encoding: chunked')}0x0\r\n\r\n${OWN}`,
  'bare line feeds': 'GET / HTTP/1.1\nHost: a.example\nContent-Length: 0\n\nGET /own HTTP/1.1\nHost: a.example\n\n',
  'two hosts': get('GET / HTTP/1.1', 'Host: a.example', 'Host: b.example'),
  'another host in the URL': get('GET http://b.example/own HTTP/1.1', 'Host: a.example'),
  'a path with a dot-dot segment': get('GET /x/../own HTTP/1.1', 'Host: a.example'),
  'a name with an underscore': `${post('Transfer_Encoding: chunked', 'Content-Length: 5')}0\r\n\r\n${OWN}`,
};

const ruleFor = (host: string, path: string, service: string) =>
  `{ host: ${host}, http: { paths: [{ path: ${path}, pathType: Prefix, backend: { service: { name: ${service}, port: { name: http } } } }] } }`;

function run(program: string): void {
  test('no request reaches the pod of another tenant, however it is written', async (t) => {
    const stand = await IngressProxyFixture.open(program);
    t.teardown(() => stand.close());
    const seen: string[] = [];
    // A backend with a lenient parser, which accepts what few servers still do.
    const lenient = http.createServer({ insecureHTTPParser: true }, (request, response) => {
      seen.push(`${request.headers.host} ${request.url}`);
      request.resume().on('end', () => response.end());
    });
    lenient.listen(0, '127.0.0.1');
    await once(lenient, 'listening');
    t.teardown(() => {
      lenient.close();
      lenient.closeAllConnections();
    });
    const other = await stand.end('other');
    const endsOf = (service: string, port: number) => ({
      service: `shop/${service}`,
      family: 'IPv4' as const,
      ports: [{ name: 'http', protocol: 'TCP' as const, port }],
      ends: [{ addresses: ['127.0.0.1'], ready: true }],
    });
    const rules = [
      ruleFor('a.example', '/', 'web'),
      ruleFor('a.example', '/own', 'other'),
      ruleFor('b.example', '/', 'other'),
    ];
    const table = routingTableOf({
      ingresses: { 'shop/a': anIngress(`{ ingressClassName: troupe, rules: [${rules.join()}] }`) },
      services: { 'shop/web': aService(), 'shop/other': aService() },
      ends: [endsOf('web', (lenient.address() as AddressInfo).port), endsOf('other', other.port)],
    });
    t.deepEqual((await stand.serve(table)).refused, []);
    for (const [name, text] of Object.entries(cases)) {
      seen.length = 0;
      const answer = await answerTo(stand.ports.http, text);
      t.regex(answer, /^HTTP\/1\.1 \d{3} /, name);
      t.deepEqual(
        seen.filter((one) => /own|b\.example/.test(one)),
        [],
        `${name}: ${answer}`,
      );
    }
  });
}

/** Returns everything received until the connection closes or goes idle. */
function answerTo(port: number, text: string): Promise<string> {
  return new Promise((resolve) => {
    let answer = '';
    const socket = connect(port, '127.0.0.1', () => socket.write(text));
    const end = () => {
      socket.destroy();
      resolve(answer);
    };
    socket.setTimeout(10_000, end);
    socket
      .on('data', (data: Buffer) => {
        answer += data;
        socket.setTimeout(100);
      })
      .on('error', end)
      .on('close', end);
  });
}
