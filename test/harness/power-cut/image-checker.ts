/** Passes disk images to the image-check process, and survives its crashes. */
import { type ChildProcess, fork } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Image } from './cut-images.js';
import type { CheckedImage, ImageToCheck } from './image-check.js';
import type { RecordedAcknowledgement } from './acknowledgements.js';

const PROGRAM = fileURLToPath(new URL('image-check.js', import.meta.url));
const ANSWER_WITHIN_MS = 30_000;

export class ImageChecker {
  #child: ChildProcess | undefined;
  readonly #toldPath: string;

  /** `folder` must not be shared, because `end` deletes it. */
  constructor(
    private readonly folder: string,
    told: readonly RecordedAcknowledgement[],
  ) {
    mkdirSync(folder, { recursive: true });
    this.#toldPath = join(folder, 'told.json');
    writeFileSync(this.#toldPath, JSON.stringify(told));
  }

  /** Returns why the image is not a valid result of the cut, or undefined if it is valid. */
  async problem(image: Image, cut: number, life: number): Promise<string | undefined> {
    const directory = join(this.folder, 'image');
    rmSync(directory, { recursive: true, force: true });
    writeImage(image, directory);
    const { problem } = await this.#ask({ directory, cut, life });
    return problem;
  }

  #ask(image: ImageToCheck): Promise<CheckedImage> {
    const child = this.#living();
    return new Promise((resolve) => {
      const timer = setTimeout(() => child.kill('SIGKILL'), ANSWER_WITHIN_MS);
      const settle = (checked: CheckedImage | Promise<CheckedImage>) => {
        clearTimeout(timer);
        child.removeAllListeners();
        resolve(checked);
      };
      const gone = (checked: () => CheckedImage | Promise<CheckedImage>) => {
        if (this.#child === child) this.#child = undefined;
        settle(checked());
      };
      child.once('message', (checked) => settle(checked as CheckedImage));
      child.once('exit', (code, signal) =>
        gone(() => ({ problem: `failed: the process that opened it ended with ${signal ?? code}` })),
      );
      // A child that crashed after its last response, on a file that it still had mapped, never received this image.
      child.send(image, (error) => error && gone(() => this.#ask(image)));
    });
  }

  #living(): ChildProcess {
    const known = this.#child;
    if (known?.connected && known.exitCode === null && known.signalCode === null) return known;
    this.#child = fork(PROGRAM, [this.#toldPath], { execArgv: [], silent: true });
    return this.#child;
  }

  end(): void {
    this.#child?.kill('SIGKILL');
    rmSync(this.folder, { recursive: true, force: true });
  }
}

export function writeImage({ files }: Image, directory: string): void {
  mkdirSync(directory, { recursive: true });
  for (const [name, content] of files) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  }
}
