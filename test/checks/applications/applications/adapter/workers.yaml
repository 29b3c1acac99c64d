# Pods whose number follows a metric of each type that an adapter tells.
apiVersion: apps/v1
kind: Deployment
metadata: { name: workers }
spec:
  selector: { matchLabels: { app: workers } }
  template:
    metadata: { labels: { app: workers } }
    spec:
      containers: [{ name: worker, image: 'troupe/test-busybox:1', command: [sleep, '100000'] }]
---
apiVersion: v1
kind: Service
metadata: { name: workers }
spec:
  selector: { app: workers }
  ports: [{ port: 80 }]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: workers }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: workers }
  maxReplicas: 4
  metrics:
    - type: External
      external:
        metric: { name: my-external-metric, selector: { matchLabels: { foo: bar } } }
        target: { type: AverageValue, averageValue: 21 }
    - type: Object
      object:
        describedObject: { apiVersion: v1, kind: Service, name: workers }
        metric: { name: waiting }
        target: { type: AverageValue, averageValue: 10 }
    - type: Pods
      pods:
        metric: { name: busy }
        target: { type: AverageValue, averageValue: 100 }
