module troupe.dev/migrator

go 1.27.0

require knative.dev/pkg v0.0.0-20261106011441-a8ce7f3f6f84
