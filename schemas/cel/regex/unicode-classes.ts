import { type CharacterSet, negated, rangeSet } from './character-set.js';

/** Unicode general categories, each with all the aliases that Go accepts. */
const categories = `
C Other, Cc Control cntrl, Cf Format, Cn Unassigned, Co Private_Use, Cs Surrogate,
L Letter, LC Cased_Letter, Ll Lowercase_Letter, Lm Modifier_Letter, Lo Other_Letter, Lt Titlecase_Letter, Lu Uppercase_Letter,
M Mark Combining_Mark, Mc Spacing_Mark, Me Enclosing_Mark, Mn Nonspacing_Mark,
N Number, Nd Decimal_Number digit, Nl Letter_Number, No Other_Number,
P Punctuation punct, Pc Connector_Punctuation, Pd Dash_Punctuation, Pe Close_Punctuation, Pf Final_Punctuation,
Pi Initial_Punctuation, Po Other_Punctuation, Ps Open_Punctuation,
S Symbol, Sc Currency_Symbol, Sk Modifier_Symbol, Sm Math_Symbol, So Other_Symbol,
Z Separator, Zl Line_Separator, Zp Paragraph_Separator, Zs Space_Separator`;

/** Names are compared without regard to case, spaces, hyphens and underscores. */
const normalizeName = (name: string) => name.replaceAll(/[-_ ]/g, '').toLowerCase();

const categoryNames = new Map(
  categories.split(',').flatMap((entry) => {
    const names = entry.trim().split(' ');
    return names.map((name) => [normalizeName(name), names[0]!] as const);
  }),
);

const known = new Map<string, CharacterSet | undefined>();

/** Resolves the script or general category in `\p{Greek}` or `\pL`. Returns undefined for an unknown name. */
export function unicodeClass(name: string): CharacterSet | undefined {
  if (!/^[A-Za-z_ -]{1,40}$/.test(name)) return undefined;
  if (known.size >= CACHED_NAMES_MAX) known.clear(); // The names come from clients.
  if (!known.has(name)) known.set(name, classNamed(name));
  return known.get(name);
}

const CACHED_NAMES_MAX = 1_000;

function classNamed(name: string): CharacterSet | undefined {
  const key = normalizeName(name);
  if (key === 'any') return rangeSet([[0, 0x10ffff]]);
  if (key === 'ascii') return rangeSet([[0, 0x7f]]);
  if (key === 'assigned') return negated(withProperty('gc=Cn')!);
  const category = categoryNames.get(key);
  if (category) return withProperty(`gc=${category}`);
  return withProperty(`sc=${name}`) ?? withProperty(`sc=${key.slice(0, 1).toUpperCase()}${key.slice(1)}`);
}

function withProperty(property: string): CharacterSet | undefined {
  try {
    const pattern = new RegExp(`^\\p{${property}}$`, 'u'); // Matches a single character, so it cannot backtrack.
    return { has: (code) => pattern.test(String.fromCodePoint(code)) };
  } catch {
    return undefined;
  }
}
