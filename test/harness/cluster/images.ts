/** Provides the test image, and finds a Docker Engine to run it. */
import Docker from 'dockerode';
import { buildBusyboxImage } from '../../../node-agent/containers/docker/local-image.js';

export const TEST_IMAGE = 'troupe/test-busybox:1';

/** If no Docker Engine responds, returns the reason to skip a test. */
export async function findDocker(): Promise<{ docker: Docker } | { docker: undefined; why: string }> {
  const docker = new Docker();
  try {
    await docker.ping();
    return { docker };
  } catch (error) {
    return { docker: undefined, why: `no Docker Engine answers: ${(error as Error).message}` };
  }
}

/** Builds the image from the machine's busybox. Idempotent. */
export async function ensureTestImage(docker: Docker): Promise<string> {
  await buildBusyboxImage(docker, TEST_IMAGE);
  return TEST_IMAGE;
}
