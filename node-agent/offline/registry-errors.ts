/** Distinguishes a registry that cannot be reached from one that has answered with an error. */
import { RuntimeError } from '../containers/container-runtime.js';

/** The network errors of Go, in which container engines are written. */
const UNREACHABLE =
  /dial (?:tcp|udp)|i\/o timeout|Client\.Timeout exceeded|context deadline exceeded|TLS handshake timeout|waiting for connection|connection reset by peer/;

/** False for anything else, such as a denied login, a missing tag, a rate limit or an untrusted certificate. */
export const isRegistryUnreachable = (error: unknown): boolean =>
  error instanceof RuntimeError &&
  (error.kind === 'timeout' || (error.kind === 'pull-failed' && UNREACHABLE.test(error.message)));
