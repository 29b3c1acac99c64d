/** Masks the credentials in a URL, or in each of a comma-separated list. A user without a password may be a token. */
export const hidePasswords = (text: string): string =>
  text
    .split(/,(?=\w{1,10}:\/\/)/)
    .map((url) => url.replace(/^(\w{1,10}:\/\/).*@/s, '$1***@'))
    .join(',');
