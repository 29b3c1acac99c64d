/** Compares major, minor and patch numbers. */
export function isOlder(version: string, than: string): boolean {
  const [own, other] = [version, than].map((text) => text.split('.', 3).map((each) => Number.parseInt(each, 10)));
  return (own!.map((number, at) => number - other![at]!).find((difference) => difference !== 0) ?? 0) < 0;
}
