apiVersion: v2
name: haptic
description: An ingress controller that configures HAProxy by templates and checks every change before it serves
type: application
version: 0.7.0
appVersion: 0.7.0
# The oldest minor release that the tests run against.
kubeVersion: '>=1.33.0-0'
home: https://github.com/haproxy-haptic/haptic
sources: [https://github.com/haproxy-haptic/haptic]
keywords: [ingress, haproxy, ingress-controller, load-balancer]
