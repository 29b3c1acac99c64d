import type { Option } from 'commander';

/** Whether the flag takes a comma-separated list whose occurrences add up. */
export const isListFlag = ({ flags }: Option): boolean => /<(list|ranges|cidrs|names)>/.test(flags);

/** Parses a comma-separated list. As in Kubernetes' programs, a repeated flag adds to it. */
export const addToList = (text: string, before: string | undefined): string =>
  before ? [...new Set(`${before},${text}`.split(',').filter(Boolean))].join(',') : text;

/** Returns the whole list of a flag whose occurrences are stored separately. */
export const joinLists = (lists: readonly string[] = []): string | undefined =>
  lists.reduce<string | undefined>((before, text) => addToList(text, before), undefined);
