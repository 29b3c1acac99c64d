# Simulated nodes of several sizes: troupe up --nodes 1000 --node-shapes FILE. See docs/guides/test-clusters.md#simulated-nodes.
seed: 7 # makes delays and failures reproducible
shapes:
  - name: general
    weight: 8 # share of the nodes that remain after the shapes with a count
    cpu: 8
    memory: 32Gi
    pods: 110
    zones: [zone-a, zone-b, zone-c] # assigned round-robin
    startDelay: 200ms-2s # per container, uniformly distributed
    stopDelay: 0ms-500ms
  - name: large
    weight: 2
    cpu: 64
    memory: 512Gi
    pods: 500
    zones: [zone-a, zone-b]
    labels: { disk: ssd }
    startDelay: 100ms-500ms
  - name: gpu
    count: 4
    cpu: 32
    memory: 256Gi
    resources: { example.com/gpu: 8, ephemeral-storage: 1Ti }
    zones: [zone-a]
    taints:
      - { key: example.com/gpu, value: 'true', effect: NoSchedule }
    startDelay: 2s-10s
    failureRate: 0.01 # fraction of container starts that exit immediately with code 1
