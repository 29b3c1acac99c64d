/** Parses a comma-separated list. As in Kubernetes' programs, a repeated flag adds to it. */
export const addToList = (text: string, before: string | undefined): string =>
  before ? [...new Set(`${before},${text}`.split(',').filter(Boolean))].join(',') : text;
