/** {@code quorate status}, which sums up the state of the cluster or of a tenant. */
package io.quorate.cli.status;
