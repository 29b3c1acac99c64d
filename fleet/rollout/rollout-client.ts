/** A machine's requests about a rollout. Each tries the control-plane nodes in turn until `signal` aborts. */
import { sleep } from '../../runtime/process/clock.js';
import { BackOff, withJitter } from '../../schemas/back-off.js';
import type { ProcessContext } from '../../server/process/process-ports.js';
import { fetchFleetFacts } from '../join/join-client.js';
import { createMachineProof } from '../join/machine-proof.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { joinAddresses } from '../state/join-addresses.js';
import { openRequest, SLOW_LINK_TIMEOUT_MS } from '../state/open-request.js';
import type { PartSource } from './download-part.js';
import type { PackagePart } from './package-manifest.js';
import type { UpgradeReport } from './rollout.js';

const RETRY_FIRST_MS = 1_000;
const RETRY_MAX_MS = 2 * 60_000;

export class RolloutClient {
  #failures = 0;

  constructor(
    private readonly directory: FleetDirectory,
    private readonly ports: Pick<ProcessContext, 'clock' | 'random' | 'logger'>,
  ) {}

  /** Resolves with false if the offer has been withdrawn. */
  async report(report: UpgradeReport, signal: AbortSignal): Promise<boolean> {
    for (const backOff = new BackOff(RETRY_FIRST_MS, RETRY_MAX_MS); ;) {
      let answer = '';
      for await (const chunk of this.#request('report', JSON.stringify(report), backOff, signal))
        answer = `${answer}${chunk.toString()}`.slice(0, 'false'.length);
      if (answer === 'true' || answer === 'false') return answer === 'true';
    }
  }

  sourceOf({ sha256 }: PackagePart, signal: AbortSignal): PartSource {
    const backOff = new BackOff(RETRY_FIRST_MS, RETRY_MAX_MS);
    return (offset) => this.#request(`parts/${sha256}/${offset}`, undefined, backOff, signal);
  }

  /** Whether any control-plane node responds now. */
  async isReachable(): Promise<boolean> {
    const options = { proxy: this.directory.readProxy(), timeoutMs: SLOW_LINK_TIMEOUT_MS };
    const probes = joinAddresses(this.directory.read()).map((address) =>
      fetchFleetFacts(address, this.directory.secret('ca'), options),
    );
    return (await Promise.any(probes).catch(() => undefined)) !== undefined;
  }

  /** Yields the response's body until it ends or stalls. After a failure it backs off, and ends without an error. */
  async *#request(route: string, body: string | undefined, backOff: BackOff, stop: AbortSignal): AsyncIterable<Buffer> {
    const { directory } = this;
    const { clock, random, logger } = this.ports;
    stop.throwIfAborted();
    const own = new AbortController();
    const abort = () => own.abort();
    stop.addEventListener('abort', abort);
    let stall = clock.after(SLOW_LINK_TIMEOUT_MS, abort);
    try {
      const fleet = directory.read();
      const [addresses, url] = [joinAddresses(fleet), `/rollout/${fleet.machine}/${route}`];
      const response = await openRequest(addresses[this.#failures % addresses.length]!, url, {
        trust: { keyOf: directory.secret('ca') },
        method: body === undefined ? 'GET' : 'POST',
        authorize: (socket) => createMachineProof(directory, socket),
        body,
        proxy: directory.readProxy(),
        signal: own.signal,
      });
      if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
      let isEmpty = true;
      for await (const chunk of response) {
        stall.cancel();
        stall = clock.after(SLOW_LINK_TIMEOUT_MS, abort);
        backOff.reset();
        isEmpty = false;
        yield chunk;
      }
      if (isEmpty) throw new Error('the response is empty');
    } catch (error) {
      this.#failures++;
      if (!stop.aborted) logger.warn({ route, error: (error as Error).message }, 'failed to send a rollout request');
      await sleep(clock, withJitter(backOff.next(), random), stop);
    } finally {
      stall.cancel();
      stop.removeEventListener('abort', abort);
      abort();
    }
  }
}
