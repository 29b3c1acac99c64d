# After the shape of the guestbook that Kubernetes' tutorials begin with: a leader takes what is written, followers answer what is read, and a web page uses both by their names.
apiVersion: apps/v1
kind: Deployment
metadata: { name: redis-leader, labels: { app: redis, role: leader, tier: backend } }
spec:
  selector: { matchLabels: { app: redis, role: leader } }
  template:
    metadata: { labels: { app: redis, role: leader, tier: backend } }
    spec:
      containers:
        - name: leader
          image: troupe/test-redis:1
          command: [redis-server, --protected-mode, 'no']
          resources: { requests: { cpu: 50m, memory: 20Mi } }
          ports: [{ containerPort: 6379 }]
---
apiVersion: v1
kind: Service
metadata: { name: redis-leader, labels: { app: redis, role: leader, tier: backend } }
spec:
  ports: [{ port: 6379, targetPort: 6379 }]
  selector: { app: redis, role: leader, tier: backend }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: redis-follower, labels: { app: redis, role: follower, tier: backend } }
spec:
  replicas: 2
  selector: { matchLabels: { app: redis, role: follower } }
  template:
    metadata: { labels: { app: redis, role: follower, tier: backend } }
    spec:
      containers:
        - name: follower
          image: troupe/test-redis:1
          command: [redis-server, --protected-mode, 'no', --replicaof, redis-leader, '6379']
          resources: { requests: { cpu: 50m, memory: 20Mi } }
          ports: [{ containerPort: 6379 }]
---
apiVersion: v1
kind: Service
metadata: { name: redis-follower, labels: { app: redis, role: follower, tier: backend } }
spec:
  ports: [{ port: 6379 }]
  selector: { app: redis, role: follower, tier: backend }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: guestbook }
data:
  guestbook: |
    #!/bin/sh
    # ?NAME signs the book; the page lists who did.
    printf 'Content-Type: text/plain\r\n\r\n'
    [ -z "$QUERY_STRING" ] || redis-cli -h redis-leader rpush guests "$QUERY_STRING" > /dev/null
    redis-cli -h redis-follower lrange guests 0 -1
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: frontend }
spec:
  replicas: 3
  selector: { matchLabels: { app: guestbook, tier: frontend } }
  template:
    metadata: { labels: { app: guestbook, tier: frontend } }
    spec:
      containers:
        - name: web
          image: troupe/test-redis:1
          command: [httpd, -f, -p, '8080', -h, /www]
          resources: { requests: { cpu: 50m, memory: 20Mi } }
          ports: [{ containerPort: 8080 }]
          volumeMounts: [{ name: page, mountPath: /www/cgi-bin }]
      volumes: [{ name: page, configMap: { name: guestbook, defaultMode: 0755 } }]
---
apiVersion: v1
kind: Service
metadata: { name: frontend, labels: { app: guestbook, tier: frontend } }
spec:
  type: NodePort
  ports: [{ port: 80, targetPort: 8080 }]
  selector: { app: guestbook, tier: frontend }
