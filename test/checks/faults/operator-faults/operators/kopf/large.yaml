# Changes the settings.
apiVersion: example.com/v1
kind: Queue
metadata: { name: orders, namespace: default }
spec: { maxLength: 1000 }
