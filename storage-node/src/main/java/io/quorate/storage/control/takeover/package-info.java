/**
 * Stops a cluster that a rebuild has replaced. Each node finds the takeover in the backup store,
 * closes its own fence, and reports to the catalog, from which the other nodes and the gateways
 * learn it. The fence only rejects requests before they reach a log, so replicas need not agree.
 */
@NullMarked
package io.quorate.storage.control.takeover;

import org.jspecify.annotations.NullMarked;
