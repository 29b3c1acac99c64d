/** Earlier releases wrote a systemd unit that starts one version's `main.js`. A worker keeps it after a rollout. */

/** Returns the arguments of such a unit, which begin with `run --fleet FILE`, or undefined for any other text. */
export const readFormerUnitArguments = (unit: string): readonly string[] | undefined =>
  /^ExecStart=.*main\.js (run --fleet .*)$/m.exec(unit)?.[1]?.split(' ');
