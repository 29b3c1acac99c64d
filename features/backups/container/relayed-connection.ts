/** In the node's container: leads restic to the target through `troupe up`, if only the user's machine can reach it. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type ListenOptions, type Server } from 'node:net';
import { join } from 'node:path';
import type { RepositoryAccess } from '../../../schemas/messages/backup-jobs.js';
import { streamOfSocket } from '../../../bus/link/socket-stream.js';
import type { NodeContainerLink } from '../../feature.js';
import type { Connection } from '../restic/run-restic.js';
import { locationOf, SSH_PRIVATE_KEY, validateTarget } from '../restic/target.js';
import { TargetConnection } from '../restic/target-connection.js';
import { addressOf, CALLS, parseLoopbackTarget, TARGET_STREAM } from './messages.js';

/** Takes the place of ssh. */
const SFTP_RELAY = `const socket = require('net').connect(process.argv[2]);
process.stdin.pipe(socket).on('error', () => {}).on('close', () => process.exit(255)).pipe(process.stdout);`;
/** restic opens five. */
const CONNECTIONS_MAX = 32;

export class RelayedConnection implements Connection {
  readonly env: Record<string, string>;
  readonly flags: string[];
  readonly #direct: TargetConnection;
  /** The container's own tmpfs, which no pod can see. */
  readonly #directory = mkdtempSync('/run/troupe-target-');
  readonly #socket = join(this.#directory, 'socket');
  #server: Server | undefined;

  private constructor(
    private readonly access: RepositoryAccess,
    private readonly user: NodeContainerLink,
  ) {
    const { [SSH_PRIVATE_KEY]: _, ...credentials } = access.credentials;
    this.#direct = new TargetConnection({ ...access, credentials });
    this.env = this.#direct.env;
    this.flags = this.#direct.flags;
  }

  /** Throws one line. */
  static async open(access: RepositoryAccess, user: NodeContainerLink): Promise<RelayedConnection> {
    const kind = validateTarget(access);
    const connection = new RelayedConnection(access, user);
    try {
      if (kind === 'directory') await connection.#relayDirectory();
      else if (kind === 'sftp') await connection.#relaySftp();
      else await connection.#prepareS3();
      return connection;
    } catch (error) {
      connection.close();
      throw error;
    }
  }

  close(): void {
    this.#server?.close();
    this.#direct.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  async #relayDirectory(): Promise<void> {
    await this.user.link.call(CALLS.checkDirectory, this.access.target);
    await this.#listen({ path: this.#socket });
    this.env['RESTIC_REPOSITORY'] = `rest:http+unix://${this.#socket}:/`;
  }

  async #relaySftp(): Promise<void> {
    await this.#listen({ path: this.#socket });
    this.flags.push(
      `--option=sftp.command=${process.execPath} ${this.#write('relay.cjs', SFTP_RELAY)} ${this.#socket}`,
    );
  }

  async #prepareS3(): Promise<void> {
    this.env['SSL_CERT_FILE'] = this.#write('ca.pem', await this.user.link.call<string>(CALLS.getCertificates));
    const server = parseLoopbackTarget(this.access.target);
    if (!server) return;
    const { port } = (await this.#listen({ host: server.host, port: 0 })).address() as AddressInfo;
    this.env['RESTIC_REPOSITORY'] = locationOf({ ...this.access, target: server.withPort(port) });
  }

  async #listen(options: ListenOptions): Promise<Server> {
    const address = addressOf(this.access);
    const server = createServer({ allowHalfOpen: true }, (socket) =>
      this.user.streams.connect(streamOfSocket(socket), TARGET_STREAM, address),
    );
    server.maxConnections = CONNECTIONS_MAX;
    this.#server = server;
    await once(server.listen(options), 'listening');
    return server.on('error', () => {}); // Accepting a connection failed, which restic reports.
  }

  #write(name: string, text: string): string {
    const file = join(this.#directory, name);
    writeFileSync(file, text);
    return file;
  }
}
