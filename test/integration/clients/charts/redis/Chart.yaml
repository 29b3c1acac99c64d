apiVersion: v2
name: redis
description: One Redis server that keeps what it is told, in the shape of the charts that people install.
version: 1.0.0
appVersion: '7'
