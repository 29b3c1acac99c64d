/** Formats a float like Go's `%v`, with an exponent for magnitudes of at least 1e6 or below 1e-4. */
export function goFloat(value: number): string {
  const size = Math.abs(value);
  if (value === 0 || !Number.isFinite(value) || (size >= 1e-4 && size < 1e6)) return String(value);
  return value.toExponential().replace(/e([+-])(\d)$/, 'e$1' + '0$2');
}
