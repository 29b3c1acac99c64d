/** Sends requests at a fixed rate until its parent disconnects. See request-load.ts. */
import http from 'node:http';
import type { LoadTarget, SentRequest } from './request-load.js';

const INTERVAL_MS = 100;
const targets = JSON.parse(process.argv[2]!) as readonly LoadTarget[];
const keepAlive = new http.Agent({ keepAlive: true });
const pending = new Set<Promise<unknown>>();
let ended: SentRequest[] = [];
let count = 0;

/** Resolves with whether the whole response arrived with status 200. */
function succeeds(target: LoadTarget): Promise<boolean> {
  const { address, port, host, method = 'GET', path = `/${process.pid}-${count++}`, deadlineMs } = target;
  const connection = host === undefined ? { agent: false } : { agent: keepAlive, headers: { host } };
  return new Promise((resolve) => {
    const options = { host: address, port, method, path, signal: AbortSignal.timeout(deadlineMs), ...connection };
    const request = http.request(options, (response) => {
      response.on('error', () => resolve(false)).on('end', () => resolve(response.statusCode === 200));
      response.resume();
    });
    request.on('error', () => resolve(false)).end();
  });
}

function send(target: LoadTarget): void {
  const startMs = Date.now();
  const request = succeeds(target).then((isOk) => {
    pending.delete(request);
    ended.push({ target: target.name, startMs, isOk });
  });
  pending.add(request);
}

async function report(waits: boolean): Promise<void> {
  if (waits) await Promise.all(pending);
  process.send!(ended);
  ended = [];
}

setInterval(() => targets.forEach(send), INTERVAL_MS);
process.on('message', (waits: boolean) => void report(waits));
process.on('disconnect', () => process.exit(0));
