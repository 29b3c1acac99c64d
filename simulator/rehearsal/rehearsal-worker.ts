/** The thread that rehearses. It is bundled as one file, so that no import takes real time during a run. */
import { fileURLToPath } from 'node:url';
import { parentPort } from 'node:worker_threads';
import { setGeneratedDirectory } from '../../schemas/openapi/load.js';
import { Rehearsal } from './rehearsal.js';
import type { RehearsalRequest } from './rehearsal-thread.js';

const post = (message: unknown) => parentPort!.postMessage(message);

setGeneratedDirectory(fileURLToPath(new URL('../schemas/openapi/generated', import.meta.url)));
// A rejection ends the thread, whose parent receives the error.
parentPort!.on('message', (request: RehearsalRequest) => {
  void new Rehearsal(request, post).answer().then(post);
});
