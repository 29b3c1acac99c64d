/** Sees whether this machine's gateway answers: a machine without one doesn't get the API's address. */
import { request } from 'node:https';
import type { Clock } from '../../runtime/process/clock.js';

const ASK_EVERY_MS = 500;
const ANSWER_MAX_MS = 1_000;

export class ApiWatch {
  #isThere = false;

  constructor(
    private readonly host: string,
    private readonly port: number,
    private readonly clock: Clock,
  ) {
    this.#ask();
  }

  get isThere(): boolean {
    return this.#isThere;
  }

  /** A gateway that lives is enough: without a store all are unready, and some still answer reads. Its certificate is no matter, since nothing is told to it. */
  #ask(): void {
    const { host, port, clock } = this;
    const asked = request({ host, port, path: '/livez', rejectUnauthorized: false, agent: false }, (response) => {
      this.#isThere = true;
      response.resume();
    });
    const timer = clock.after(ANSWER_MAX_MS, () => asked.destroy(new Error('too late')));
    asked.on('error', () => {
      this.#isThere = false;
    });
    asked.on('close', () => {
      timer.cancel();
      clock.after(ASK_EVERY_MS, () => this.#ask());
    });
    asked.end();
  }
}
