apiVersion: v2
name: bakery
description: Installed, upgraded and rolled back by the test of Helm.
version: 0.1.0
kubeVersion: '>=1.30.0-0'
