/** Formats a float used as a map key like Kubernetes' YAML library: Go's shortest representation of a float32. */
export function floatKey(value: number): string {
  const single = Math.fround(value);
  if (Number.isNaN(single)) return '.nan';
  if (!Number.isFinite(single)) return single > 0 ? '.inf' : '-.inf';
  const shortest = [1, 2, 3, 4, 5, 6, 7, 8].map((count) => Number(single.toPrecision(count)));
  const short = shortest.find((candidate) => Math.fround(candidate) === single) ?? Number(single.toPrecision(9));
  const [digits, power = '0'] = short.toExponential().split('e');
  const exponent = Number(power);
  if (exponent >= -4 && exponent < 6) return String(short);
  return `${digits}e${exponent < 0 ? '-' : '+'}${String(Math.abs(exponent)).padStart(2, '0')}`;
}
