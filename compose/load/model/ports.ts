/** A service's `ports`, with the short syntax `[[ADDRESS:]PUBLISHED:]TARGET[/PROTOCOL]`. */
import { isIp } from '../../../schemas/go/ip-address.js';
import { childOf, isList, isMapping, itemsOf, quote, reject, textOf, type Tree, treeOf } from '../text/tree.js';
import { fields, listOf } from './collections.js';
import { anyTextOrNumber, integerIn, text } from './scalars.js';
import { refined, rejectType, type Source, unlessEmpty, withShortSyntax } from './shape.js';

const PORT_MAX = 65_535;

const hostIp = refined(text, (tree) => (isIp(textOf(tree)) ? tree : reject(tree, 'must be an IP address')));

const port = fields(
  {
    name: text,
    mode: text,
    host_ip: hostIp,
    target: integerIn(1, PORT_MAX),
    published: unlessEmpty(anyTextOrNumber),
    protocol: text,
    app_protocol: text,
  },
  { required: ['target'], defaults: { mode: 'ingress', protocol: 'tcp' } },
);

function identity(item: Tree): string {
  const field = (key: string) => textOf(childOf(item, key));
  return `${field('host_ip') || '0.0.0.0'} ${field('published')} ${field('target')} ${field('protocol') || 'tcp'}`;
}

export const ports = withShortSyntax(listOf(port, { identity }), (tree, source) =>
  isList(tree)
    ? { ...tree, value: itemsOf(tree).flatMap((item) => (isMapping(item) ? item : expand(item, source))) }
    : tree,
);

function expand(item: Tree, { budget }: Source): Tree[] {
  if (typeof item.value !== 'string' && typeof item.value !== 'number')
    rejectType(item, 'a string, a number or a mapping');
  const invalid = (problem: string) => reject(item, `invalid port ${quote(textOf(item))}: ${problem}`);
  const parts = textOf(item).split(':');
  const [container = '', written] = parts.pop()!.split('/');
  const host = parts.pop() ?? '';
  const address = parts.join(':').replace(/^\[(.*)\]$/, '$1');
  const protocol = written?.toLowerCase() || 'tcp';
  if (address !== '' && !isIp(address)) invalid(`${quote(address)} is not an IP address`);
  if (!['tcp', 'udp', 'sctp'].includes(protocol)) invalid('the protocol must be tcp, udp or sctp');
  const targets = parseRange(container) ?? invalid(`the container port must be a number or a range up to ${PORT_MAX}`);
  const published =
    host === ''
      ? undefined
      : (parseRange(host) ?? invalid(`the host port must be a number or a range up to ${PORT_MAX}`));
  if (published && targets.count > 1 && targets.count !== published.count) invalid('the two ranges differ in length');

  const publishedAt = (offset: number): string | undefined => {
    if (!published) return undefined;
    const { first, count } = published;
    return count > targets.count ? `${first}-${first + count - 1}` : String(first + offset);
  };
  // Compose orders the ports of a range as text.
  const targetsAsText = Array.from({ length: targets.count }, (_, offset) => String(targets.first + offset)).sort();
  return targetsAsText.map(Number).map((target) => {
    const long = { host_ip: address || undefined, target, published: publishedAt(target - targets.first), protocol };
    for (const _ in long) budget.spend(item.at);
    return treeOf(long, item.at);
  });
}

function parseRange(range: string): { readonly first: number; readonly count: number } | undefined {
  const [, start, end = start] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
  const [first, last] = [Number(start), Number(end)];
  return first <= last && last <= PORT_MAX ? { first, count: last - first + 1 } : undefined;
}
