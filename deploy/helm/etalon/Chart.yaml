apiVersion: v2
name: etalon
description: The replica of one organization in an etalon network, and its gateways
type: application
version: 0.11.0
appVersion: 0.11.0
kubeVersion: ">=1.23.0-0"
