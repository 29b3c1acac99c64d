/** Bit flags for features that occur in a schema or its descendants, so that traversals can skip other subtrees. */
export const HAS_DEFAULTS = 1;
export const HAS_RESOURCES = 2;
export const HAS_KEYED_LISTS = 4;
export const HAS_RULES = 8;
