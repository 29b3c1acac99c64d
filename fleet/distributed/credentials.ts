/** The NATS keys and Redis passwords of a distributed cluster, each created at its first use, and the servers' certificate. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { UserKey } from '../../bus/user-keys.js';
import { type CertificateAndKey, makeCertificate } from '../../gateway/access/certificate.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { distributedPath } from '../../server/distributed/layout.js';
import type { ProcessPorts } from '../../server/process/process-ports.js';
import { type Member, memberId } from '../permissions/members.js';
import { ensurePassword, ensureUserKey, makePrivateDirectory } from '../permissions/secret-files.js';
import { LOOPBACK } from './choose-ports.js';
import { SystemRandom } from '../../runtime/process/random.js';
import { ensureStoreKey, formatStoreKey, storeKeyFileIn } from '../../server/control-plane/store-key-file.js';
import { gatewayKeyFileOf, versionFileOf } from './store-flags.js';
import { recoverAcceptedKey } from '../../server/control-plane/keep-store-key.js';

const DAY_MS = 86_400_000;
/** In both directions: longer than any supervisor runs, and than any clock is wrong. */
const CERTIFICATE_DAYS = 3_650;

export class Credentials {
  readonly #directory: string;
  /** Each takes 13 ms to derive. */
  readonly #keys = new Map<string, UserKey>();

  constructor(private readonly dataDirectory: string) {
    this.#directory = makePrivateDirectory(distributedPath(dataDirectory, 'keys'));
  }

  get certificateFile(): string {
    return path.join(this.#directory, 'servers.crt');
  }

  /**
   * Replaces the certificate of NATS and Redis, which is the only one that their clients trust. Any local user can
   * listen on the port of a server that is restarting, and would otherwise get passwords and command the agents.
   */
  renewCertificate({ clock, random }: Pick<ProcessPorts, 'clock' | 'random'>): CertificateAndKey {
    const made = makeCertificate({
      commonName: 'Troupe servers',
      dnsNames: ['localhost'],
      addresses: [LOOPBACK],
      use: 'server',
      notBeforeMs: clock.now() - CERTIFICATE_DAYS * DAY_MS,
      notAfterMs: clock.now() + CERTIFICATE_DAYS * DAY_MS,
      serial: random.bytes(16),
    });
    writeFileAtomicSync(this.certificateFile, made.certificatePem, 0o600);
    return made;
  }

  keyFile(member: Member): string {
    return path.join(this.#directory, `${memberId(member)}.nkey`);
  }

  key(member: Member): UserKey {
    const file = this.keyFile(member);
    const key = this.#keys.get(file) ?? ensureUserKey(file);
    this.#keys.set(file, key);
    return key;
  }

  /** In Base64. It is generated only for a cluster that has never had one. Throws one line if it is lost. */
  storeKey(): string {
    const file = storeKeyFileIn(this.dataDirectory);
    const secret = recoverAcceptedKey(file, gatewayKeyFileOf(this.dataDirectory));
    if (!secret && existsSync(versionFileOf(this.dataDirectory)))
      throw new Error(`cannot decrypt the store, because ${file} is missing: put this cluster's store.key there`);
    return formatStoreKey(secret ?? ensureStoreKey(file, new SystemRandom()));
  }

  password(user: string): string {
    return ensurePassword(path.join(this.#directory, `${user}.password`));
  }
}
