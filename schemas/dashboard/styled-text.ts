/** Interprets the terminal escape sequences in a log line. Pure. */

/** Colors are reduced to hues, because only the theme knows which shades are readable. */
export type Hue = 'red' | 'yellow' | 'green' | 'cyan' | 'blue' | 'magenta' | 'gray';

export interface TextStyle {
  readonly hue?: Hue | undefined;
  readonly isBold?: boolean;
}

export interface StyledText extends TextStyle {
  readonly text: string;
}

/** A CSI sequence, a terminated OSC sequence, or the choice of a character set. Other escapes stay in the text. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape character is the subject
const SEQUENCE = /\x1b(?:\[([0-?]{0,80})[ -/]{0,4}([@-~])|\][^\x07\x1b]{0,4096}(?:\x07|\x1b\\)|[()][0-B])/g; // oxlint-disable-line no-control-regex
/** Black and white become the default color, since one of them is invisible in each theme. */
const BASIC: readonly (Hue | undefined)[] = [undefined, 'red', 'green', 'yellow', 'blue', 'magenta', 'cyan', undefined];
/** Each part is an element of the page. The rest of a line with more parts is not styled. */
const PARTS_MAX = 64;

export const stripEscapes = (text: string): string => text.replace(SEQUENCE, '');

function hueOfRgb(channels: readonly number[]): Hue | undefined {
  const [least, most] = [Math.min(...channels), Math.max(...channels)];
  if (most - least < 40) return undefined;
  return BASIC[channels.reduce((bits, value, at) => (value > (least + most) / 2 ? bits | (1 << at) : bits), 0)];
}

function hueOfPalette(index: number): Hue | undefined {
  if (index < 16) return index === 8 ? 'gray' : BASIC[index % 8];
  return index > 231 ? 'gray' : hueOfRgb([36, 6, 1].map((unit) => (Math.floor((index - 16) / unit) % 6) * 51));
}

/** Backgrounds, blinking and concealing are ignored. */
function applyCodes(style: TextStyle, parameters: string): TextStyle {
  let { hue, isBold = false } = style;
  const codes = parameters.replace('::', ':').split(/[;:]/).map(Number);
  for (let code = codes.shift(); code !== undefined; code = codes.shift()) {
    if (code === 0) [hue, isBold] = [undefined, false];
    else if (code === 1 || code === 22) isBold = code === 1;
    else if (code === 38 || code === 48 || code === 58) {
      const extended = codes.shift() === 5 ? hueOfPalette(codes.shift() ?? 0) : hueOfRgb(codes.splice(0, 3));
      if (code === 38) hue = extended;
    } else if (code >= 30 && code <= 39) hue = BASIC[code - 30];
    else if (code >= 90 && code <= 97) hue = hueOfPalette(code - 82);
  }
  return { hue, isBold };
}

/** The texts of the parts add up to `stripEscapes(line)`. They may still contain control characters. */
export function parseStyledText(line: string): StyledText[] {
  const parts: StyledText[] = [];
  let style: TextStyle = {};
  let start = 0;
  for (const { 0: sequence, 1: parameters, 2: command, index } of line.matchAll(SEQUENCE)) {
    if (index > start) parts.push({ ...style, text: line.slice(start, index) });
    start = index + sequence.length;
    if (parts.length === PARTS_MAX) return [...parts, { text: stripEscapes(line.slice(start)) }];
    if (command === 'm') style = applyCodes(style, parameters!);
  }
  return start < line.length ? [...parts, { ...style, text: line.slice(start) }] : parts;
}
