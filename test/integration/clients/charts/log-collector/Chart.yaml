apiVersion: v2
name: log-collector
description: Gathers the lines that containers print on every node, in the shape of the charts that people install.
version: 1.0.0
