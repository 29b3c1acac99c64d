import test, { type ExecutionContext } from 'ava';
import { evaluated } from './evaluate.js';

function gives(t: ExecutionContext, cases: Readonly<Record<string, string>>): void {
  for (const [text, expected] of Object.entries(cases)) t.is(evaluated(text), expected, text);
}

test('string functions split, replace, search, join and format', (t) => {
  gives(t, {
    '"a,b,c".split(",", 2)': '["a", "b,c"]',
    '"ab".split("")': '["a", "b"]',
    '"aaa".replace("a", "b", 2)': '"bba"',
    '"ab".replace("", "-")': '"-a-b-"',
    '"banana".lastIndexOf("an")': '3',
    '"banana".indexOf("an", 2)': '3',
    '"abc".substring(2, 1)': 'error: invalid substring range. start: 2, end: 1',
    '" \\t x ".trim()': '"x"',
    '["a", "b"].join("/")': '"a/b"',
    "'%s of %d, %.1f%%, %x, %b'.format(['one', 2, 50.25, 'hi', 5])": '"one of 2, 50.2%, 6869, 101"',
    "'%s'.format([{'b': 1.5, 'a': [true, null]}])": '"{\\"a\\":[true, null], \\"b\\":1.500000}"',
    "'%.2f'.format([1234567.891])": '"1,234,567.89"',
    'strings.quote("a\\"b\\n")': '"\\"a\\\\\\"b\\\\n\\""',
  });
});

test('regular expressions use leftmost-first (Perl) matching', (t) => {
  gives(t, {
    '"abc 123 def 45".findAll("[0-9]+")': '["123", "45"]',
    '"abc 123 def 45".findAll("[0-9]+", 1)': '["123"]',
    '"aXbX".find("a.*?X")': '"aX"',
    '"ab".findAll("")': '["", "", ""]',
    '"abc".matches("^(?i)ABC$")': 'true',
  });
});

test('lists and sets', (t) => {
  gives(t, {
    '[1, 3, 2].isSorted() || [1, 2].isSorted()': 'true',
    '[1, 2, 3].sum() + [4, 9].max() + [4, 9].min()': '19',
    '[duration("1s"), duration("2s")].sum()': 'duration("3s")',
    '[1].filter(x, false).max()': 'error: max called on empty list',
    '["b", "a"].indexOf("a") + ["a", "a"].lastIndexOf("a")': '2',
    '[1, 2, 1].distinct().reverse()': '[2, 1]',
    '[[1, 2], [3]].flatten()': '[1, 2, 3]',
    '[[[1, 2], [3]], [[4]]].flatten(2)': '[1, 2, 3, 4]',
    'lists.range(4).slice(1, 3)': '[1, 2]',
    'sets.contains([1, 2], [2]) && sets.intersects([1], [1, 2]) && sets.equivalent([1, 1], [1])': 'true',
  });
});

test('quantities compare by value, and are integers only if written as integers', (t) => {
  gives(t, {
    "quantity('1Gi').compareTo(quantity('1G'))": '1',
    "quantity('0.2G') == quantity('200M')": 'true',
    "quantity('50k').add(20).sub(quantity('20')).asInteger()": '50000',
    "quantity('2000m').isInteger()": 'false',
    "quantity('1500m').asApproximateFloat()": '1.5',
    "quantity('1.5').asInteger()": 'error: cannot convert value to integer',
    "isQuantity('200K') || isQuantity('1,3G')": 'false',
    "sign(quantity('-1'))": '-1',
  });
});

test('IP addresses and CIDRs', (t) => {
  gives(t, {
    "ip('::1').isLoopback() && ip('127.1.2.3').isLoopback()": 'true',
    "string(ip('2001:DB8:0:0:1:0:0:1'))": '"2001:db8::1:0:0:1"',
    "ip.isCanonical('2001:db8::0:1')": 'false',
    "isIP('1.2.3.04') || isIP('::ffff:1.2.3.4') || isIP('fe80::1%eth0')": 'false',
    "ip('255.255.255.255').isGlobalUnicast() || ip('ff02::1').isGlobalUnicast()": 'false',
    "ip('224.0.0.9').isLinkLocalMulticast() && ip('169.254.1.1').isLinkLocalUnicast()": 'true',
    "cidr('10.0.0.0/8').containsIP('10.9.8.7') && !cidr('10.0.0.0/8').containsIP('11.0.0.0')": 'true',
    "cidr('10.0.0.0/8').containsCIDR('10.1.0.0/16') && !cidr('10.1.0.0/16').containsCIDR('10.0.0.0/8')": 'true',
    "string(cidr('10.1.2.3/8').masked())": '"10.0.0.0/8"',
    "type(cidr('::/0').ip()) == net.IP": 'true',
  });
});

test('URLs, versions and named formats', (t) => {
  gives(t, {
    "url('https://user@example.com:80/a%20b?k=v&k=w#f').getHost()": '"example.com:80"',
    "url('https://[::1]:80/').getHostname() + url('https://[::1]:80/').getPort()": '"::180"',
    "url('https://a/x y?k=v+w&k=%21').getEscapedPath()": '"/x%20y"',
    "url('/p?k=v+w&k=%21').getQuery()": '{"k": ["v w", "!"]}',
    "isURL('example.com') || isURL('../a')": 'false',
    "semver('1.2.3-rc.2').isLessThan(semver('1.2.3-rc.10')) && semver('1.2.3-rc').isLessThan(semver('1.2.3'))": 'true',
    "semver('v1.02', true).compareTo(semver('1.2.0'))": '0',
    "isSemver('1.2') || isSemver('01.2.3') || isSemver('1.2.3+')": 'false',
    "format.dns1123Label().validate('web-1')": 'optional.none()',
    "format.named('uuid').value().validate('x').value()": '["does not match the UUID format"]',
    "format.named('no such')": 'optional.none()',
  });
});

test('null in place of a timestamp or a URL is an error of the expression', (t) => {
  gives(t, {
    'null.getHours("UTC")': 'error: no such overload: getHours(null_type, string)',
    '(true ? null : url("https://a")).getHost()': 'error: no such overload: getHost(null_type)',
  });
});
