/** Formats a double like Go's `%g`: `123456`, `1.234567e+06`, `0.0001`, `1e-05`, `+Inf`. */
export function formatDouble(value: number): string {
  if (Number.isNaN(value)) return 'NaN';
  if (!Number.isFinite(value)) return value > 0 ? '+Inf' : '-Inf';
  if (Object.is(value, -0)) return '-0';
  const [mantissa = '', exponent = 0] = value.toExponential().split('e');
  const power = Number(exponent);
  return value !== 0 && (power < -4 || power >= 6) ? `${mantissa}e${signedExponent(power)}` : String(value);
}

/** At least two digits, always with a sign. */
function signedExponent(power: number): string {
  return `${power < 0 ? '-' : '+'}${String(Math.abs(power)).padStart(2, '0')}`;
}
