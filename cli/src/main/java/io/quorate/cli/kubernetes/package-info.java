/** The rolling restart of storage nodes in Kubernetes, which the Helm chart runs as a hook. */
package io.quorate.cli.kubernetes;
