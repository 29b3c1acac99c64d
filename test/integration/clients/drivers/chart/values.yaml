replicas: 1
note: first
