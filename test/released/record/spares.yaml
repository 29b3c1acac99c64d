apiVersion: troupe.dev/v1
kind: Site
metadata: { name: shop }
spec: { healing: { address: 10.250.0.150 } }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: prices }
data: { TEA: "2" }
---
apiVersion: v1
kind: Service
metadata: { name: prices }
spec: { clusterIP: 10.96.0.80, selector: { app: prices }, ports: [{ port: 80 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: prices }
spec:
  replicas: 2
  selector: { matchLabels: { app: prices } }
  template:
    metadata: { labels: { app: prices } }
    spec:
      nodeSelector: { troupe.dev/site: shop }
      terminationGracePeriodSeconds: 1
      containers:
        - name: app
          image: troupe/test-busybox:1
          command: [sh, -c, 'mkdir -p /www; echo tea $TEA > /www/index.html; exec httpd -f -h /www']
          envFrom: [{ configMapRef: { name: prices } }]
