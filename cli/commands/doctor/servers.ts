/** Checks the NATS and Redis URLs for authentication and TLS, without connecting. Pure. */
import { bad, type Finding, warn, ok } from '../../../schemas/findings/finding.js';

interface Server {
  readonly name: string;
  readonly flag: string;
  readonly secure: readonly string[];
  readonly caFlag: string;
}

const nats: Server = { name: 'NATS', flag: '--bus', secure: ['tls:', 'wss:'], caFlag: '--ca-file' };
const redis: Server = { name: 'Redis', flag: '--store', secure: ['rediss:'], caFlag: '--store-ca-file' };

const isLoopback = (host: string): boolean => /^(localhost|127\.[\d.]+|\[::1\])$/.test(host);

export function serverFindings(bus: string | undefined, store: string | undefined): Finding[] {
  return [...(bus ? findingsOf(nats, bus) : []), ...(store ? findingsOf(redis, store) : [])];
}

function findingsOf(server: Server, urls: string): Finding[] {
  const parsed = urls.split(',').flatMap((url) => URL.parse(url.trim()) ?? []);
  const remote = parsed.filter(({ hostname }) => !isLoopback(hostname));
  return [
    authenticationFinding(
      server,
      parsed.some(({ username }) => username !== ''),
      remote.length > 0,
    ),
    tlsFinding(server, remote),
  ];
}

function authenticationFinding({ name, flag }: Server, hasUser: boolean, isRemote: boolean): Finding {
  const about = `${name}: rights`;
  if (hasUser) return ok(about, `${flag} specifies a user`);
  const subjectText = isRemote ? 'anyone who can reach the server' : 'every user of this machine';
  const message = `${flag} specifies no user, so unless key files are used, ${subjectText} can read and modify the whole cluster`;
  return (isRemote ? bad : warn)(about, message, 'see troupe permissions --help and docs/install/manual.md');
}

function tlsFinding({ name, flag, secure, caFlag }: Server, remote: readonly URL[]): Finding {
  const about = `${name}: TLS`;
  const open = remote.filter(({ protocol }) => !secure.includes(protocol)).map(({ host }) => host);
  if (open.length > 0)
    return bad(about, `Secrets are sent to ${open.join(', ')} unencrypted`, `${flag} ${secure[0]}//… ${caFlag} CA`);
  return ok(about, remote.length > 0 ? 'connections are encrypted' : 'connections stay on this machine');
}
