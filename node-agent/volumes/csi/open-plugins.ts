/** The running plugin support of a node that owns the kubelet directory. */
import { join } from 'node:path';
import type { GrpcServer } from '../../../runtime/grpc/grpc-server.js';
import { DraDrivers } from '../../claims/dra-drivers.js';
import { DevicePlugins } from '../../devices/device-plugins.js';
import { servePodResources } from '../../devices/pod-resources.js';
import { CsiDrivers } from './csi-drivers.js';
import { CsiVolumes } from './csi-volumes.js';
import { claimKubeletDirectory } from './kubelet-directory.js';
import type { NodePluginsDependencies } from './node-plugins.js';
import { PluginRegistry } from './plugin-registry.js';

export class OpenPlugins {
  private constructor(
    readonly volumes: CsiVolumes,
    readonly devices: DevicePlugins,
    readonly claimDrivers: DraDrivers,
    private readonly podResources: GrpcServer,
    private readonly drivers: CsiDrivers,
    private readonly registry: PluginRegistry,
  ) {}

  /** Existing plugins register shortly afterwards. Throws if the directory cannot be claimed. */
  static async open(root: string, deps: NodePluginsDependencies): Promise<OpenPlugins> {
    const { clock, logger, asRoot, bootId, reportDrivers, dataDirectory } = deps;
    await claimKubeletDirectory(root, dataDirectory);
    const drivers = new CsiDrivers(clock, logger, reportDrivers);
    const volumes = new CsiVolumes({ root, asRoot, clock, bootId, driver: (name) => drivers.get(name) });
    await volumes.open();
    const devices = new DevicePlugins(join(root, 'device-plugins'), clock, deps.onDevicesChanged);
    await devices.open();
    const claimDrivers = new DraDrivers({ ...deps, file: join(root, 'plugins', '.troupe-dra-drivers') });
    await claimDrivers.open();
    const podResources = await servePodResources(
      join(root, 'pod-resources', 'kubelet.sock'),
      deps.podResources,
      devices,
    );
    const kinds = { CSIPlugin: drivers, DevicePlugin: devices, DRAPlugin: claimDrivers };
    const registry = new PluginRegistry(join(root, 'plugins_registry'), kinds, clock, logger);
    void registry.start();
    return new OpenPlugins(volumes, devices, claimDrivers, podResources, drivers, registry);
  }

  stop(): void {
    this.registry.stop();
    this.drivers.stop();
    this.devices.stop();
    this.claimDrivers.stop();
    this.podResources.close();
  }
}
