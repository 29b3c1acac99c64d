# A statically provisioned volume on the node's disk. Run the following, delete the pod, and run it again:
#   kubectl exec deploy/notebook -- sh -c "date >> /notes/log; cat /notes/log"
# With several nodes, give the volume a nodeAffinity (kubernetes.io/hostname), so that the next pod uses the same node.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: by-hand
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: v1
kind: PersistentVolume
metadata:
  name: notes
spec:
  storageClassName: by-hand
  capacity:
    storage: 1Gi
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Retain
  hostPath:
    path: /var/lib/troupe-notes
    type: DirectoryOrCreate
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: notes
spec:
  storageClassName: by-hand
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 1Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: notebook
spec:
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: notebook
  template:
    metadata:
      labels:
        app: notebook
    spec:
      containers:
        - name: main
          image: busybox:1.36
          command: [sh, -c, 'trap "exit 0" TERM; sleep 1000000 & wait']
          volumeMounts:
            - name: notes
              mountPath: /notes
      volumes:
        - name: notes
          persistentVolumeClaim:
            claimName: notes
