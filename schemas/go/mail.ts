/** Email addresses as Go's `mail.ParseAddress` accepts them: RFC 5322 with UTF-8, comments, and groups of one. */
import { illegalBase64At } from './base64.js';
import { parseAddr } from './netip.js';

const SPACE = /[ \t]*/y;
const ATOM = /[-\w!#$%&'*+/=?^`{|}~.\x80-\uffff]+/y;
const QUOTED = /"(?:[\t !#-[\]-~\x80-\uffff]|\\[\t -~\x80-\uffff])*"/y;
const DOMAIN_LITERAL = /\[[\da-f:.]*\]/iy;

/** Whether the word is a well-formed encoded word (RFC 2047) in a character set that Go cannot decode. */
function hasUnknownCharset(word: string): boolean {
  const [, charset, encoding, text = ''] = /^=\?([^?]+)\?([bq])\?([^?]*)\?=$/i.exec(word) ?? [];
  if (charset === undefined || /^(?:utf-8|iso-8859-1|us-ascii)$/iu.test(charset)) return false;
  if (encoding === 'b' || encoding === 'B') return illegalBase64At(text) === undefined;
  return !/=(?![\da-f]{2})|[^\t\n\r -~]/i.test(text);
}

/** Each method consumes one production of the grammar and returns whether it was there. */
class AddressReader {
  #at = 0;

  constructor(private readonly text: string) {}

  readAll(): boolean {
    return this.#address(true) && this.#comments() && this.#at === this.text.length;
  }

  #take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.text)?.[0];
    this.#at += found?.length ?? 0;
    return found;
  }

  #skip(character: string): boolean {
    const isNext = this.text[this.#at] === character;
    if (isNext) this.#at++;
    return isNext;
  }

  #address(mayBeGroup: boolean): boolean {
    this.#take(SPACE);
    const start = this.#at;
    if (this.#addrSpec()) return this.#nameComment();
    this.#at = start;
    if (this.text[start] !== '<' && !this.#phrase()) return false;
    this.#take(SPACE);
    if (mayBeGroup && this.#skip(':')) return this.#address(false) && this.#comments() && this.#skip(';');
    return this.#skip('<') && this.#addrSpec() && this.#skip('>');
  }

  #addrSpec(): boolean {
    this.#take(SPACE);
    const local = this.#take(QUOTED);
    if (local === '""' || (local === undefined && !this.#dotAtom()) || !this.#skip('@')) return false;
    this.#take(SPACE);
    const literal = this.#take(DOMAIN_LITERAL);
    return literal === undefined ? this.#dotAtom() : typeof parseAddr(literal.slice(1, -1)) !== 'string';
  }

  #dotAtom(): boolean {
    const atom = this.#take(ATOM);
    return atom !== undefined && !/^\.|\.\.|\.$/.test(atom);
  }

  /** A display name. Go allows comments only after a word that is not encoded. */
  #phrase(): boolean {
    let [hasWord, hasPlainWord] = [false, false];
    for (;;) {
      if (hasPlainWord && !this.#comments()) return false;
      this.#take(SPACE);
      const word = this.#take(QUOTED) ?? this.#take(ATOM);
      if (word === undefined || hasUnknownCharset(word)) return hasWord;
      hasWord ||= !/^=\?[^?]+\?[bq]\?\?=$/i.test(word); // An empty encoded word does not count.
      hasPlainWord ||= !/^=\?[^?]+\?[bq]\?[^?]*\?=$/i.test(word);
    }
  }

  /** A comment directly after an address is its display name. */
  #nameComment(): boolean {
    this.#take(SPACE);
    if (!this.#skip('(')) return true;
    const comment = this.#comment();
    return comment !== undefined && !comment.split(/[ \t]/).some(hasUnknownCharset);
  }

  #comments(): boolean {
    for (this.#take(SPACE); this.#skip('('); this.#take(SPACE)) if (this.#comment() === undefined) return false;
    return true;
  }

  /** The text after an opening parenthesis up to its closing one; undefined if that is missing. */
  #comment(): string | undefined {
    const start = this.#at;
    for (let depth = 1; this.#at < this.text.length;) {
      const character = this.text[this.#at++];
      if (character === '\\') this.#at++;
      else if (character === '(') depth++;
      else if (character === ')' && --depth === 0) return this.text.slice(start, this.#at - 1).replace(/\\(.)/gs, '$1');
    }
    return undefined;
  }
}

export const isMailAddress = (text: string): boolean => new AddressReader(text).readAll();
