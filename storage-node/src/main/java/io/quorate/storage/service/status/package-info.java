/**
 * Assembles what a node shows to probes and operators: its readiness, and the status of the node
 * and its replicas. The checks that produce findings are in {@code health}.
 */
package io.quorate.storage.service.status;
