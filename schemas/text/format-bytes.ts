/** Formats amounts with about three digits. */
export const shortNumber = (value: number): string => String(Number(value.toPrecision(value < 1_000 ? 3 : 4)));

export function formatBytes(bytes: number): string {
  const power = Math.max(0, Math.min(5, Math.floor(Math.log2(bytes) / 10)));
  return `${shortNumber(bytes / 1024 ** power)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'][power]}`;
}
