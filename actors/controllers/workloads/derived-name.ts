/**
 * Deterministic names and ask IDs for the objects that a controller creates, so that two runs on the same view create
 * one object. They derive from the owner's UID and resourceVersion, the place (node, ordinal or index; '' if the
 * objects are interchangeable) and the attempt number.
 */
import type { ObjectMeta } from '../../../schemas/meta/object.js';
import { hashOf } from '../../../runtime/snapshots/slots.js';

const ALPHABET = 'bcdfghjklmnpqrstvwxz2456789';
const LENGTH = 5;
const NAMES = ALPHABET.length ** LENGTH;
/** A prime that does not divide NAMES, so that the attempts of one run neither collide nor look alike. */
const STRIDE = 5_915_587;

type Owner = Pick<ObjectMeta, 'name' | 'uid' | 'resourceVersion'>;

const basisOf = ({ uid, resourceVersion }: Owner, slot: string): string =>
  slot ? `${uid}/${resourceVersion}/${slot}` : `${uid}/${resourceVersion}`;

/** Returns a name like `generateName` does: the prefix plus five characters, truncated to fit in 63. */
export function derivedName(owner: Owner, attempt: number, slot = '', prefix = `${owner.name}-`): string {
  let rest = ((hashOf(basisOf(owner, slot)) >>> 0) + attempt * STRIDE) % NAMES;
  let suffix = '';
  for (let i = 0; i < LENGTH; i++) {
    suffix += ALPHABET[rest % ALPHABET.length];
    rest = Math.floor(rest / ALPHABET.length);
  }
  return prefix.slice(0, 63 - LENGTH) + suffix;
}

export const derivedAskId = (owner: Owner, attempt: number, slot = ''): string => `${basisOf(owner, slot)}/${attempt}`;
