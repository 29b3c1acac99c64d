# Scheduling profiles: troupe up --scheduler-config FILE. In a multi-process cluster, give all hosts the same file.
# A pod selects a profile with spec.schedulerName. See docs/guides/scheduling.md.
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
podInitialBackoffSeconds: 1
podMaxBackoffSeconds: 10
profiles:
  - schedulerName: default-scheduler
  # Bin packing: fills nodes before it uses new ones, for clusters that shut down empty nodes.
  - schedulerName: packer
    percentageOfNodesToScore: 100
    plugins:
      score:
        disabled:
          - name: NodeResourcesBalancedAllocation
          - name: PodTopologySpread
        enabled:
          - name: NodeResourcesFit
            weight: 5
    pluginConfig:
      - name: NodeResourcesFit
        args:
          scoringStrategy:
            type: MostAllocated
            resources:
              - name: cpu
                weight: 1
              - name: memory
                weight: 1
