/** A claim, and a Deployment of the same name that mounts it at `/data`. */
import { TEST_IMAGE } from '../cluster/images.js';
import type { ReleaseMachine } from './release-machine.js';

export class ClaimWithPod {
  constructor(
    private readonly cluster: ReleaseMachine,
    private readonly namespace: string,
    private readonly name: string,
  ) {}

  /** Creates what is missing, also the namespace. */
  async apply(): Promise<void> {
    const { namespace, name } = this;
    await this.cluster.apply(`
apiVersion: v1
kind: Namespace
metadata: { name: ${namespace} }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: ${name}, namespace: ${namespace} }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name}, namespace: ${namespace} }
spec:
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - { name: app, image: "${TEST_IMAGE}", command: [sleep, "86400"], volumeMounts: [{ name: data, mountPath: /data }] }
      volumes: [{ name: data, persistentVolumeClaim: { claimName: ${name} } }]
`);
  }

  async write(content: string): Promise<void> {
    await this.#run(`echo ${content} > /data/orders`);
  }

  async read(): Promise<string> {
    return (await this.#run('cat /data/orders 2>&1 || :')).trim();
  }

  async delete(): Promise<void> {
    await this.cluster.troupe(`k -n ${this.namespace} delete deployment/${this.name} pvc/${this.name}`);
  }

  #run(script: string): Promise<string> {
    return this.cluster.eventually(`k -n ${this.namespace} exec deployment/${this.name} -- sh -c`, script);
  }
}
