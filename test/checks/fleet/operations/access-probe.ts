/** Checks all the time that every gateway denies a ServiceAccount without permissions. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import path from 'node:path';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import type { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { waitFor } from '../../../harness/deadlines.js';

/** Several per gateway, so that a change has had time to reach it. */
const DENIALS_MIN = 8;
const ACCOUNTS = '/api/v1/namespaces/default/serviceaccounts';

interface TokenReply {
  readonly status: { readonly token: string };
}

export const gatewayOf = ({ plan }: LabMachine): string => `https://${plan.address}:6443`;

export class AccessProbe {
  readonly #child: ChildProcess;
  readonly #denials = new Map<string, number>();
  readonly #allowed: string[] = [];

  private constructor(
    lab: BareLab,
    private readonly servers: readonly string[],
    token: string,
  ) {
    const program = path.join(import.meta.dirname, 'access-probe-process.js');
    this.#child = spawn('nsenter', [`--net=/proc/${lab.network.pid}/ns/net`, process.execPath, program, ...servers], {
      env: { ...process.env, TOKEN: token },
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    this.#child.on('message', ({ server, status }: { server: string; status: number }) => {
      if (status === 403) this.#denials.set(server, this.#denialsAt(server) + 1);
      if (status < 400) this.#allowed.push(`${server} at ${new Date().toISOString()}`);
    });
  }

  static async start(lab: BareLab, control: readonly LabMachine[], client: ClusterClient): Promise<AccessProbe> {
    await client.json('POST', ACCOUNTS, { body: { metadata: { name: 'unprivileged' } } });
    const request = { body: { spec: { expirationSeconds: 7_200 } } };
    const { status } = await client.json<TokenReply>('POST', `${ACCOUNTS}/unprivileged/token`, request);
    return new AccessProbe(lab, control.map(gatewayOf), status.token);
  }

  get denials(): number {
    return this.servers.reduce((sum, server) => sum + this.#denialsAt(server), 0);
  }

  /** Waits for new denials from every gateway. Rejects if any request so far was allowed. */
  async assertEnforced(): Promise<void> {
    const wanted = this.servers.map((server) => this.#denialsAt(server) + DENIALS_MIN);
    const isDenied = (): boolean => this.servers.every((server, at) => this.#denialsAt(server) >= wanted[at]!);
    await waitFor(() => this.#allowed.length > 0 || isDenied(), 'denials from every gateway');
    assert.deepEqual(this.#allowed, [], 'a user without permissions listed Secrets');
  }

  stop(): void {
    if (this.#child.connected) this.#child.disconnect();
  }

  #denialsAt(server: string): number {
    return this.#denials.get(server) ?? 0;
  }
}
