/** Returns the stable host name of an incarnation. */
export function hostOf(incarnation: string): string {
  return incarnation.slice(0, incarnation.lastIndexOf('~'));
}
