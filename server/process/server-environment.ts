/**
 * The environment of a server that Troupe starts. The user's locale may not be installed, as when ssh forwards it, and
 * Redis 7.2 or later and Valkey then exit.
 */
export const serverEnvironment = (more: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv => ({
  ...process.env,
  ...more,
  LC_ALL: 'C',
});
