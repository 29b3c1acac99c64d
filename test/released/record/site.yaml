apiVersion: troupe.dev/v1
kind: Site
metadata: { name: shop }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: till }
data: { GREETING: hello }
---
apiVersion: v1
kind: Secret
metadata: { name: till }
stringData: { PASSWORD: sesame }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: till }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
---
apiVersion: v1
kind: Service
metadata: { name: till }
spec: { clusterIP: 10.96.0.80, selector: { app: till }, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Pod
metadata: { name: till, labels: { app: till } }
spec:
  nodeSelector: { troupe.dev/site: shop }
  containers:
    - name: app
      image: troupe/test-busybox:1
      # Each start adds a line to the page.
      command: [sh, -c, 'echo $GREETING $PASSWORD >> /data/index.html; exec httpd -f -h /data']
      envFrom: [{ configMapRef: { name: till } }, { secretRef: { name: till } }]
      volumeMounts: [{ name: data, mountPath: /data }]
  volumes: [{ name: data, persistentVolumeClaim: { claimName: till } }]
