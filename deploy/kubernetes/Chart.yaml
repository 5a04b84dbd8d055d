apiVersion: v2
name: quorate
description: Multi-tenant, strongly consistent key-value store
type: application
version: 0.8.0
# The default tag of the image: the version in pom.xml.
appVersion: "0.8.0"
