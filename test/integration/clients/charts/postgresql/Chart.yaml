apiVersion: v2
name: postgresql
description: One PostgreSQL server with its disk and its dumps, in the shape of the charts that people install.
version: 1.0.0
appVersion: '15'
