/** Scalars as people write them, with and without quotes and tags, and also as keys. */
import { type Mechanism, oneOf, type Pick, picksFor } from '../mechanism.js';
import { yamlBodyAnswer } from './yaml-bodies.js';

const SPELLINGS = [
  'yes Yes yEs no NO on Off y N true True TRUE tRue false null Null ~ << = + - . .. ... .5 5. 1. .5e3 .e3 ._5 1e3 1E-2 1e+5 1e 1e400',
  '0 -0 +1 -1 00 07 -07 08 09 0x1F 0X1f -0x10 0x 0o17 0O17 0o8 0b101 -0b11 0b2 1_000 _1 1__0 0x_F 0_7 1_000.5 .1_0 ١',
  '.inf -.INF +.Inf .nan .NaN .Infinity NaN inf 1:30 03:30 22:30:45 190:20:30.15 2024-05-01 2024-5-1 2024-05-01T10:00:00Z',
  '9007199254740993 9223372036854775807 9223372036854775808 -9223372036854775808 -9223372036854775809 18446744073709551615',
  '18446744073709551616 +18446744073709551615 0xFFFFFFFFFFFFFFFF 0x1FFFFFFFFFFFFFFFF 0777777777777777777777777 123456789012345678901234567890',
  '1.10 1.2.3 0.1 100000000000000000000000 1e21 1e20 0.000001 0.0000001 3.14159265358979 16777217.0 1234567.0 10% 1Gi 500m v1 a:b http://x/?y=z#w',
]
  .join(' ')
  .split(' ');
const TAGS = ['!!str ', '!!int ', '!!float ', '!!bool ', '!!null ', '! ', '!odd ', '!!timestamp '];
const DIGITS = ['0', '1', '7', '9', '.', '_', '-', '+', 'e', 'x', 'b', 'o', ':', 'f'];

function spelling(pick: Pick): string {
  if (pick(2) === 0) return oneOf(pick, SPELLINGS);
  return `${pick(10)}${Array.from({ length: pick(6) }, () => oneOf(pick, DIGITS)).join('')}`;
}

function written(pick: Pick): string {
  const quote = oneOf(pick, ['', '', '', '', "'", '"']);
  return `${pick(8) === 0 ? oneOf(pick, TAGS) : ''}${quote}${spelling(pick)}${quote}`;
}

export const yamlScalars: Mechanism<string> = {
  name: 'yaml-scalars',
  cases: 10_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const value = written(pick);
    return oneOf(pick, [`a: ${value}\n`, `a: ${value}\n`, `- ${value}\n`, `a: [${value}, 1]\n`, `${value}: a\n`]);
  },
  answer: yamlBodyAnswer,
};
