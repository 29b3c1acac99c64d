/** Edge cases for each syntax: valid samples with a few random edits. */
import { oneOf, type Pick } from '../mechanism.js';

export interface Inputs {
  readonly samples: readonly string[];
  /** What an edit may insert. */
  readonly pieces: readonly string[];
}

/** Spaces separate the entries. `␠` stands for a space within an entry. */
const list = (...lines: string[]) => lines.flatMap((line) => line.split(' ').map((one) => one.replaceAll('␠', ' ')));

const SPACES = list('␠ \t \n \v \u0085 \u00a0 \ufeff \u2003');

export function mutatedSample(pick: Pick, { samples, pieces }: Inputs): string {
  const characters = Array.from(oneOf(pick, samples));
  for (let edits = oneOf(pick, [0, 1, 1, 1, 2, 2, 3]); edits > 0; edits--) {
    const inserted = pick(4) === 0 ? [] : Array.from(oneOf(pick, pick(12) === 0 ? SPACES : pieces));
    characters.splice(pick(characters.length + 1), oneOf(pick, [0, 0, 1, 1, 2]), ...inserted);
  }
  return characters.join('');
}

export const urls: Inputs = {
  samples: list(
    'https://example.com HTTPS://Example.COM:8443/a/../b?x=1&x=2&y=%20+z#top http://u:p@h:80/ https://@h https:h',
    'https://[::1]:443/p https://[fe80::1%25eth0]/ https://[::ffff:1.2.3.4] https://[1.2.3.4] https://0x7f.1:99999',
    'https://bücher.example/é?é=%ff https://%c3%a9/%2f%ff␠x postgres://a:1,b:2/d mailto:a@b //h/p ///p /a?b;c=d&e',
    'file:///etc a/b:c * ? https:/p https:// https://h? https://h# https://1.2.3.256 https:\\\\h\\p /p#%41␠b a%3ab␠c',
  ),
  pieces: list('/ // : @ ? # % %25 %41 %zz %e9 %20 %2F [ ] \\ " < ^ | { ` * ; & = + . - _ ~ ! \' 0 a é 😀 \x7f \0'),
};

export const times: Inputs = {
  samples: list(
    '2024-02-29T12:30:45Z 2023-02-28T23:59:59.123456+01:00 2024-04-30T1:02:03,5-24:00 0000-01-01T00:00:00+23:60',
    '9999-12-31T23:59:59.1234567891Z 2024-01-01t10:00:00z 2024-01-01T10:00:00 2024-06-30 0099-12-31T09:00:00,000001Z',
    '1900-02-28T24:00:00Z 2016-12-31T23:59:60Z',
  ),
  pieces: list('0 1 2 3 4 5 6 9 00 - + : . , T Z t "'),
};

export const durations: Inputs = {
  samples: list(
    '0 1h30m -1.5s +.5ms 1.h 1µs 1μs 2562047h47m16.854775807s -9223372036854775808ns 0.3333333333333333333h',
    '2␠weeks 1d12h 3␠Hours␠5␠min 9223372036854775807␠days P1DT2H 1.000000000000000000000001m 100000000000000␠ms',
  ),
  pieces: list('0 1 8 9 000 . - + e s m h d w ns us µ hr sec x'),
};

export const numbers: Inputs = {
  samples: list(
    '0 -0 +12 007 1_000 9223372036854775807 -9223372036854775808 18446744073709551615 9007199254740993 .5 5. 1e3',
    '1.7976931348623157e308 4.9e-324 0x1p-2 0X1.8P+1 0x_1.fffffffffffff8p1023 0x1.8p-1074 0x1.00000000000008p0 0x10',
    'inf -Infinity NaN 0b1 0o7 0000000000000000000000000000000000000000000000000000000000000000000001',
  ),
  pieces: list('0 1 5 8 9 f _ . + - e p x ١'),
};

export const addresses: Inputs = {
  samples: list(
    '10.0.0.1 010.0.0.1 255.255.255.255 10.0.0.0/8 10.0.0.1/24 0.0.0.0/0 :: ::1 2001:db8::1 2001:DB8:0:0:0:0:0:1',
    '::ffff:1.2.3.4 ::ffff:102:304 ::1.2.3.4 fe80::1%eth0 2001:db8::/64 2001:db8::1/128 ::ffff:1.2.3.0/120 ::/0',
    '1:2:3:4:5:6:7:: 1:2:3:4:5:6:1.2.3.4 0001:0002::/32 127.1',
  ),
  pieces: list('0 0 00 1 2 9 f g . : :: / % + - 0x'),
};

export const schedules: Inputs = {
  samples: list(
    '*␠*␠*␠*␠* 0␠9-17/2␠?␠JAN,feb␠mon-fri +5␠007␠1␠1␠* */9223372036854775807␠*␠*␠*␠* 0000000000000000000005␠0␠*␠*␠0',
    '@daily @every␠1h30m @every␠1.9999999999s @every␠-5m @every␠2562047h',
  ),
  pieces: list('0 1 7 9 * / - , . s h x _'),
};

export const emails: Inputs = {
  samples: list(
    'a@b a.b+c@example.com "a␠b"@c é@é Name␠<a@b> "Na,me"␠(c)␠X.␠<a@b>␠(d) a@b␠(Name␠(x)␠\\)) a@[10.0.0.1] a@[::1]',
    'group:␠a@b; g:a@b,c@d; g:; <a@b> =?utf-8?q?x?=␠<a@b> =?koi8-r?b?eA==?=␠<a@b> a@b(=?x?q?y?=)',
  ),
  pieces: list('a . @ < > ( ) " \\ [ ] : ; , = ? 0 é'),
};

export const formats: Inputs = {
  samples: list(
    'example.com a-b bücher.example 00:11:22:aa:BB:cc 00-11-22-33-44-55-66-77 0011.2233.4455 001122aabbcc',
    '123e4567-e89b-42d3-a456-426614174000 0-306-40615-2 978␠0306406157 4111␠1111␠1111␠1111 123-45-6789 #a1B2c3',
    'rgb(0,␠128,255) YQ== YWI= YWJj',
  ),
  pieces: list('0 1 00 a X - . : = + _ é K'),
};

/** Names that `Intl` accepts and Go does not, and the other way round. */
export const oddZones: readonly string[] = list(
  'Local local utc Utc gmt Z PST IST JST AET CST SystemV/EST5 US/Pacific-New Canada/East-Saskatchewan Etc/Unknown',
  '+01 +0100 -08 −01 GMT+1 UTC+1 Etc/GMT+13 Europe Europe/ Europe/../UTC /UTC UTC␠ ␠UTC Mars/Olympus',
);
